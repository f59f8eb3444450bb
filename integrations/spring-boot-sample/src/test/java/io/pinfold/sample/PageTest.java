package io.pinfold.sample;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.testing.junit.PinfoldTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@PinfoldTest
class PageTest {
    @Test
    void pageNamesTheLeaderOnceThereIsOne(PinfoldClient client) throws InterruptedException {
        try (LeaderObserver observer = LeaderObserver.at(client, "/leader");
                LeaderElection election = LeaderElection.at(client, "/leader")) {
            var page = new SampleApplication.Page(observer);
            assertEquals("nobody leads", page.leader());

            election.campaign();

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertEquals(election.candidate() + " leads", page.leader()));
        }
    }
}
