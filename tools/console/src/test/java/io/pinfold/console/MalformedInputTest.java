package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The console answers with well-formed JSON, whatever a request or a znode contains. */
@Tag("slow")
class MalformedInputTest {
    private static void assertJson(int status, RawHttp.Answer answer) {
        assertEquals(status, answer.status(), answer.body());
        try (JsonParser json = new JsonFactory().createParser(ObjectReadContext.empty(), answer.body())) {
            assertEquals(JsonToken.START_OBJECT, json.nextToken());
            json.skipChildren();
            assertNull(json.nextToken());
        }
    }

    @Test
    void malformedRequestsAndValuesGetJson() throws Exception {
        try (PinfoldServer server = LoginTest.start(LoginTest.config());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            Person ada = new Person(new RawHttp(server.adminAddress())).login("ada");
            client.create("/value", null);
            for (byte[] value : List.of(
                    "{\"a\": [1, \"\\ud800".getBytes(UTF_8),
                    "[".repeat(10_000).getBytes(UTF_8),
                    new byte[] {'"', 0, (byte) 0xed, (byte) 0xa0, (byte) 0x80})) {
                client.set("/value", value);
                for (String view : List.of("znode", "export", "why", "items", "changes")) {
                    assertJson(200, ada.get(view + "?path=/value"));
                }
            }
            for (String body : List.of("{\"path\":", "path=%22%5C%00", "path=%zz")) {
                for (String change : List.of("set", "delete", "retry", "retry-all")) {
                    assertJson(400, ada.post(change, body));
                }
            }
            for (String name : List.of("..", "a%2Fb", "%00", "missing")) {
                assertJson(400, ada.get("children?path=/value&at=" + name));
            }
        }
    }
}
