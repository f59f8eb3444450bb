package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServicePolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who sees and changes what, as a real server answers. Only the user ada may use her own znodes. */
@Timeout(120)
@Tag("slow")
class AccessTableTest {
    private static final String HERE = "127.0.0.1";

    private static final AtomicLong clock = new AtomicLong();
    private static PinfoldServer server;
    private static PinfoldServer strict;

    @BeforeAll
    static void start() throws Exception {
        ClockedConsoleProvider.CLOCK.set(clock::get);
        server = LoginTest.start(LoginTest.config());
        strict = LoginTest.start(
                LoginTest.config().withPolicy(ServicePolicy.defaults().withRequiredSchemes(Set.of("digest"))));
        ClockedConsoleProvider.CLOCK.remove();
        for (PinfoldServer each : List.of(server, strict)) {
            try (PinfoldClient ada = PinfoldClient.connect(each.connectString())) {
                ada.addAuth("digest", "ada:secret".getBytes(StandardCharsets.UTF_8));
                byte[] value = "gold".getBytes(StandardCharsets.UTF_8);
                ada.create("/open", value, CreateMode.PERSISTENT);
                ada.create("/adas", value, CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            }
        }
    }

    @AfterAll
    static void stop() {
        server.close();
        strict.close();
    }

    /** The columns are the user, and whether it sees the names of open znodes, sees their values, changes them, and can use ada's znodes. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "| Not logged in | yes | no | no | no |",
                "| Not logged in, where a login is required | no | no | no | no |",
                "| Logged in as ada | yes | yes | yes | yes |",
                "| Logged in as eve | yes | yes | yes | no |",
                "| Logged out | yes | no | no | no |",
                "| Logged in 12 hours ago | yes | no | no | no |",
                "| Idle for 30 minutes | yes | no | no | no |",
                "| Using a login from another IP address | yes | no | no | no |"
            })
    void serverAnswersAsTheTableSays(String row) throws IOException {
        String who = row.substring(2, row.indexOf(" |", 2));
        Person person = person(who);

        String name = yes(person.get("znode?path=/open").status() == 200);
        String value = yes(person.get("znode?path=/open").body().contains("gold"));
        String change = yes(change(person, "/open"));
        boolean seesAdas = person.get("znode?path=/adas").body().contains("gold");
        assertEquals(seesAdas, change(person, "/adas"));

        assertEquals(row, "| " + String.join(" | ", who, name, value, change, yes(seesAdas)) + " |");
    }

    private static boolean change(Person person, String path) throws IOException {
        String version = person.get("znode?path=" + path)
                .body()
                .replaceFirst(".*\"version\":", "")
                .replaceFirst("\\D.*", "");
        return person.set(path, version.isEmpty() ? 0 : Integer.parseInt(version), "gold")
                        .status()
                == 200;
    }

    private static String yes(boolean isTrue) {
        return isTrue ? "yes" : "no";
    }

    private static Person person(String who) throws IOException {
        Person person = Person.at(server.adminAddress(), HERE);
        switch (who) {
            case "Not logged in" -> {}
            case "Not logged in, where a login is required" -> person = Person.at(strict.adminAddress(), HERE);
            case "Logged in as ada" -> person.login("ada");
            case "Logged in as eve" -> person.login("eve");
            case "Logged out" -> person.login("ada").logout();
            case "Logged in 12 hours ago" -> {
                person.login("ada");
                for (int i = 0; i < 48; i++) {
                    clock.addAndGet(TimeUnit.MINUTES.toNanos(15));
                    assertEquals(200, person.get("me").status());
                }
            }
            case "Idle for 30 minutes" -> {
                person.login("ada");
                clock.addAndGet(TimeUnit.MINUTES.toNanos(30));
            }
            case "Using a login from another IP address" ->
                person = Person.at(server.adminAddress(), Person.ELSEWHERE).withLoginOf(person.login("ada"));
            default -> throw new AssertionError("no such person: " + who);
        }
        return person;
    }
}
