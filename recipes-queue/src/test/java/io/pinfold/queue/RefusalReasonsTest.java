package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.ErrorCode;
import io.pinfold.LeaseLostException;
import io.pinfold.Op;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;

/** A refused end of a delivery names its real cause. */
class RefusalReasonsTest {
    @SimulatedTest(members = 1)
    void moveToAnotherNamespaceLeavesTheClaim(PinfoldClient client, PinfoldClient other) throws Exception {
        Delivery<String> item = deliver(client);

        Exception refusal =
                assertThrows(BadArgumentsException.class, () -> item.moveTo(archive(other.namespace("/elsewhere"))));

        assertTrue(refusal.getMessage().contains("another ensemble or namespace"), refusal::toString);
        item.moveTo(archive(other));
        assertEquals(1, archive(client).size());
    }

    @SimulatedTest(members = 1)
    void claimThatIsDeletedDuringAMoveIsLost(PinfoldClient client, PinfoldClient other) throws Exception {
        Delivery<String> item = deliver(client);
        var _ = other.async().delete(item.path());

        assertThrows(LeaseLostException.class, () -> item.moveTo(archive(other)));
    }

    @SimulatedTest(members = 1)
    void fullDiskIsNotCalledATimeout(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Delivery<String> item = deliver(client);
        ensemble.faults().setDiskFull(1, true);

        TransactionFailedException refusal =
                assertThrows(TransactionFailedException.class, () -> item.ackWith(Op.create("/result", null)));

        assertEquals(ErrorCode.NO_ROOM, refusal.code());
        assertTrue(
                refusal.getMessage().contains("/result failed, because the server's disk is full"), refusal::toString);
    }

    private static Delivery<String> deliver(PinfoldClient client) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("item");
        return queue.take();
    }

    private static WorkQueue<String> archive(PinfoldClient client) {
        return WorkQueue.at(client, "/archive", Codec.TEXT);
    }
}
