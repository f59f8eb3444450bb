package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import io.pinfold.server.PinfoldServer;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The tree explains the log of a rate limiter, which is a value like any other. */
@Timeout(120)
@Tag("slow")
class RateLimiterZnodeTest {
    @Test
    void logIsExplainedAfterALogin() throws Exception {
        try (PinfoldServer server = LoginTest.start(LoginTest.config());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            DistributedRateLimiter.at(client, "/limits", 5, Duration.ofHours(1))
                    .named("a")
                    .acquire(3);
            String name = "/limits/3600000ms/61/a";
            String query = "znode?path=" + name + "/" + client.children(name).getFirst();
            Person person = Person.at(server.adminAddress(), "127.0.0.1");

            assertFalse(person.get(query).body().contains("permits"));
            String body = person.login("ada").get(query).body();
            assertTrue(
                    body.contains("\"meaning\":\"3 of 5 permits in 3600000 ms were used at the last write, at "), body);
        }
    }
}
