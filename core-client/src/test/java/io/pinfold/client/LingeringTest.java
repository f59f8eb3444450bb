package io.pinfold.client;

import static io.pinfold.client.VirtualClient.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.framework.Contention;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The watch on the znode of a lease waits for the client's next request, for a millisecond at most. */
class LingeringTest {
    private final VirtualClient virtual = VirtualClient.connected();
    private final VirtualEnvironment environment = virtual.environment;
    private final PinfoldClient client = new PinfoldClient(virtual.core);
    private final Lease lease = acquire();

    private Lease acquire() {
        Contention attempt = Contention.enterInline(client, PlaceTerms.exclusive("/", new PlaceNames("lock-")));
        environment.run();
        return attempt.result().getNow(null).orElseThrow();
    }

    private List<OpCode> received() {
        return environment.server.requests.stream().map(Request::opCode).toList();
    }

    @Test
    void leaseThatIsReleasedAtOnceCostsThreeRequests() {
        lease.close();
        environment.pass(500 * MILLI);

        assertEquals(List.of(OpCode.CREATE2, OpCode.GET_CHILDREN2, OpCode.DELETE), received());
    }

    @Test
    void idleHolderLearnsOfAnEarlyDeletionAfterAMillisecond() {
        environment.server.znodes.remove(lease.path());

        environment.pass(MILLI);

        assertEquals(LeaseState.LOST, lease.state());
    }

    @Test
    void holderLearnsOfADeletionBeforeItsNextReadIsAnswered() {
        environment.server.znodes.remove(lease.path());

        var stateAtTheRead = client.async(Runnable::run).get("/", null).thenApply(node -> lease.state());
        environment.run();

        assertEquals(LeaseState.LOST, stateAtTheRead.getNow(null));
    }

    @Test
    void lingeringCallFailsAfterTheClientHasEnded() {
        virtual.core.submit(() -> virtual.core.session().close(environment.now, environment.now + MILLI));
        environment.run();

        assertTrue(client.lingering(Runnable::run).get("/", null).isCompletedExceptionally());
    }
}
