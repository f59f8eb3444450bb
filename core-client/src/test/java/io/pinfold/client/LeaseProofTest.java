package io.pinfold.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.wire.Request;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a session on Apache ZooKeeper writes for its leases, and how much time it gives them. Its timeout is 6 s. */
class LeaseProofTest {
    private static final long SECOND = 1_000_000_000;
    private static final Request EMPTY_WRITE = new Request.Multi(List.of());

    private final VirtualEnvironment environment = new VirtualEnvironment();
    private final TinyServer server = environment.server;
    private AsyncCalls calls;
    private LiveSession session;

    @BeforeEach
    void connect() {
        server.usesZooKeeperPasswords = true;
        ClientCore core = new ClientCore(VirtualClient.builder().settings(), environment).start();
        calls = new AsyncCalls(core, core.chroot(), core.callbackExecutor(), core.callbackExecutor());
        environment.run();
        session = (LiveSession) core.currentSession();
    }

    @Test
    void sessionWithoutALeaseCountsItsPingsAndWritesNothing() {
        environment.pass(60 * SECOND + SECOND / 2);
        environment.wallAheadMillis += 60_000;
        assertEquals(Duration.ZERO, session.remaining());
        environment.run();

        assertEquals(Duration.ofSeconds(4), session.remaining());
        assertEquals(List.of(), server.requests);
    }

    @Test
    void holderWritesOnceForEachPingUntilItsLastLeaseEnds() {
        write();
        Runnable lease = beginLease();
        environment.pass(10 * SECOND);
        assertEquals(Duration.ofSeconds(4), session.remaining());

        session.removeClockStepListener(lease);
        environment.pass(10 * SECOND);

        assertEquals(Collections.nCopies(10, EMPTY_WRITE), server.requests);
    }

    @Test
    void leaseDoesNotRelyOnUnconfirmedPings() {
        write();
        environment.pass(3 * SECOND);
        assertEquals(Duration.ofSeconds(4), session.remaining());

        beginLease();

        assertEquals(Duration.ofSeconds(1), session.remaining());
    }

    @Test
    void leaseThatFollowsAWriteCostsNothing() {
        environment.pass(60 * SECOND);
        write();

        assertTrue(session.prepareLease());
        environment.run();

        assertEquals(List.of(), server.requests);
    }

    @Test
    void grantAfterAShortWaitSendsAWriteButDoesNotAwaitIt() {
        write();
        environment.pass(2 * SECOND);

        assertTrue(session.prepareLease());
        environment.run();

        assertEquals(List.of(EMPTY_WRITE), server.requests);
    }

    @Test
    void grantsAfterALongWaitAwaitOneWrite() {
        write();
        environment.pass(2 * SECOND + 1);

        assertFalse(session.prepareLease());
        assertFalse(session.prepareLease());
        environment.run();

        assertTrue(session.prepareLease());
        assertEquals(List.of(EMPTY_WRITE), server.requests);
    }

    @Test
    void grantAwaitsAWriteIfTheMachineMayHaveBeenSuspendedSinceTheProof() {
        write();
        environment.wallAheadMillis += 60_000;
        environment.pass(SECOND);

        assertFalse(session.prepareLease());
    }

    /** Otherwise a client with a steady stream of grants would write continuously. */
    @Test
    void grantSendsNoWriteWhileOneIsInFlight() {
        write();
        beginLease();
        server.plan(TinyServer.Fault.SWALLOW_REPLY, EMPTY_WRITE::equals);
        environment.pass(SECOND);

        assertTrue(session.prepareLease());
        environment.run();

        assertEquals(List.of(EMPTY_WRITE), server.requests);
    }

    private void write() {
        var written = calls.set("/", new byte[0], -1);
        environment.run();
        written.join();
        server.requests.clear();
    }

    private Runnable beginLease() {
        Runnable listener = () -> {};
        session.addClockStepListener(listener);
        return listener;
    }
}
