package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.stats.FsyncTimer;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.Request;
import io.pinfold.wire.Xid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowWritesTest {
    private static ForwardedRequest write(long seq, long connection, Request request) {
        return new ForwardedRequest(PendingRequest.Kind.WRITE, 2, seq, connection, 7, 1, 0, request, List.of());
    }

    @Test
    void pingsAreReadAtTheLimitOfRequestsWhileTheDiskStalls() {
        EngineHarness harness = withLimitOfRequests(8);
        EngineHarness.Client writer = harness.session();
        EngineHarness.Client holder = harness.session();
        assertEquals(8, writeUntilPaused(writer));
        assertFalse(harness.engine.takes(holder.connection));

        harness.at(EngineHarness.MIN_SESSION);
        harness.turn();

        for (EngineHarness.Client client : List.of(writer, holder)) {
            assertTrue(harness.engine.takes(client.connection));
            client.send(Xid.PING, new Request.Ping());
            harness.turn();
            assertEquals(List.of(Xid.PING + " 0"), client.received());
        }
    }

    @Test
    void requestThatConfirmsAPingIsAnsweredWhileTheDiskStalls() {
        EngineHarness harness = withLimitOfRequests(8);
        EngineHarness.Client holder = harness.session();
        writeUntilPaused(harness.session());
        harness.at(EngineHarness.MIN_SESSION);
        harness.turn();

        holder.send(Xid.PING, new Request.Ping());
        holder.send(Xid.PING_SYNC, new Request.Multi(List.of()));
        harness.turn();

        assertEquals(List.of(Xid.PING + " 0", Xid.PING_SYNC + " 0"), holder.received());
    }

    @Test
    void memoryLimitsTheRequestsDuringAStallAndTheUsualLimitReturnsAfterIt() {
        EngineHarness harness = withLimitOfRequests(8);
        EngineHarness.Client writer = harness.session();
        int before = writeUntilPaused(writer);
        harness.at(EngineHarness.MIN_SESSION);
        harness.turn();

        assertEquals(64, before + writeUntilPaused(writer));
        harness.settle();
        assertEquals(8, writeUntilPaused(writer));
    }

    @Test
    void pingJustBehindAWriteOvertakesItOnceTheWriteIsSlow() {
        EngineHarness harness = new EngineHarness();
        EngineHarness.Client client = harness.session();
        client.create("/slow");
        client.send(new Request.Ping());
        harness.turn();
        int before = harness.engine.inspect().outstanding();

        harness.at(200);
        harness.turn();

        assertEquals(2, before);
        assertEquals(1, harness.engine.inspect().outstanding());
    }

    @Test
    void waitingWritesOfAClosedConnectionAreWithdrawnExceptTheEndOfItsSession() {
        List<Integer> forwarded = new ArrayList<>();
        PeerLink wire = new PeerLink() {
            @Override
            public void send(byte[] bytes, int length) {
                if (bytes[0] == ForwardingCodec.REQUESTS) {
                    forwarded.add(length);
                }
            }

            @Override
            public boolean hasFlowControl() {
                return true;
            }

            @Override
            public void close(String reason) {
                throw new AssertionError(reason);
            }
        };
        MeteredLink link = new MeteredLink(wire, 100, new FsyncTimer(), 0);
        link.send(new byte[100], 100);
        RemoteLeader leader = new RemoteLeader(link, 1, new DataTree());
        ForwardedRequest large = write(1, 5, new Request.SetData("/a", new byte[1_000], -1));
        leader.ask(large);
        leader.ask(write(2, 6, new Request.SetData("/b", new byte[1_000], -1)));
        leader.ask(write(3, 5, new Request.CloseSession()));

        assertEquals(List.of(large), leader.withdraw(5));
        leader.flush();

        assertEquals(List.of(true), forwarded.stream().map(bytes -> bytes < 100).toList());
    }

    private static EngineHarness withLimitOfRequests(int limit) {
        EngineOptions options = new EngineOptions(
                1,
                new byte[32],
                EngineHarness.TICK,
                EngineHarness.MIN_SESSION,
                EngineHarness.MAX_SESSION,
                limit,
                1000,
                128 << 10,
                1 << 24,
                100,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                TurnLimits.DEFAULT);
        return new EngineHarness(new DataTree(), 1, options);
    }

    private static int writeUntilPaused(EngineHarness.Client client) {
        int sent = 0;
        for (; client.reading; sent++) {
            client.send(new Request.SetData("/", new byte[1], -1));
        }
        return sent;
    }
}
