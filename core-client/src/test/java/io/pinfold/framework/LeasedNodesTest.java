package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.QuotaExceededException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeasedNodesTest {
    private final FakeClient client = new FakeClient();

    @Test
    void holderLearnsOfADeletionAlthoughTheServerRefusedItsWatch() {
        List<String> permits = List.of(client.put("/q/lease-", 7), client.put("/q/lease-", 7));
        Lease lease = LeasedNodes.hold(client, client.session, permits, 1);
        client.time.settle();
        client.answerNext();
        client.failNext(new QuotaExceededException(permits.get(1), "The limit of watches is reached"));

        client.time.advance(Duration.ofSeconds(2));
        client.answerAll();
        client.remove(permits.get(1));

        assertEquals(LeaseState.LOST, lease.state());
    }
}
