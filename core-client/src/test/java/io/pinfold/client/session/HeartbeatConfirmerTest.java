package io.pinfold.client.session;

import static io.pinfold.client.session.SessionHarness.SESSION;
import static io.pinfold.client.session.SessionHarness.T;
import static io.pinfold.client.session.SessionHarness.TIMEOUT_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ErrorCode;
import io.pinfold.wire.Request;
import io.pinfold.wire.Xid;
import io.pinfold.wire.ZooKeeperPassword;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Apache ZooKeeper answers heartbeats without a quorum. */
class HeartbeatConfirmerTest {
    private static final SessionHarness.Seen EMPTY_WRITE =
            new SessionHarness.Seen(Xid.PING_SYNC, new Request.Multi(List.of()));

    private final SessionHarness harness = new SessionHarness(1, 1 << 20, null, true);

    @Test
    void pingOfAHolderProvesItsSessionOnlyWithTheEmptyTransaction() {
        attachToZooKeeper(false);
        harness.needsProof = true;
        long ping = ping();
        assertEquals(List.of(EMPTY_WRITE), List.copyOf(harness.seen));

        harness.pong();
        harness.pass(T / 10);
        assertEquals(List.of(), harness.heartbeatAnswered);

        harness.reply(Xid.PING_SYNC, 0);
        assertEquals(List.of(ping), harness.heartbeatAnswered);
    }

    @Test
    void refusedTransactionProvesNothingAndKeepsTheConnection() {
        attachToZooKeeper(false);
        harness.needsProof = true;
        ping();

        harness.pong();
        harness.reply(Xid.PING_SYNC, ErrorCode.SESSION_MOVED.number());

        assertEquals(List.of(), harness.heartbeatAnswered);
        assertTrue(harness.open);
    }

    @Test
    void clientWithoutALeaseWritesNothing() {
        long handshake = attachToZooKeeper(false);
        long ping = ping();
        harness.pong();

        assertEquals(List.of(), List.copyOf(harness.seen));
        assertEquals(List.of(handshake, ping), harness.heartbeatUnconfirmed);
        assertEquals(List.of(), harness.heartbeatAnswered);
    }

    @Test
    void anyWriteConfirmsTheHeartbeatButNoReadOrSyncDoes() {
        long handshake = attachToZooKeeper(false);

        harness.reply(send(new Request.GetData("/a", false)), 0);
        harness.reply(send(new Request.Sync("/a")), 0);
        harness.reply(send(new Request.Delete("/a", -1)), ErrorCode.SESSION_EXPIRED.number());
        assertEquals(List.of(), harness.heartbeatAnswered);

        harness.reply(send(new Request.Delete("/a", -1)), 0);
        assertEquals(List.of(handshake), harness.heartbeatAnswered);
    }

    @Test
    void writeDoesNotConfirmALaterPingWhoseReplyOvertookIt() {
        long handshake = attachToZooKeeper(false);
        int write = send(new Request.Delete("/a", -1));
        ping();

        harness.pong();
        harness.reply(write, 0);

        assertEquals(List.of(handshake), harness.heartbeatAnswered);
    }

    @Test
    void emptyTransactionThatOvertakesAStalledWriteConfirmsItsPing() {
        attachToZooKeeper(false);
        harness.needsProof = true;
        send(new Request.Delete("/a", -1));
        long ping = ping();

        harness.pong();
        harness.reply(Xid.PING_SYNC, 0);

        assertEquals(List.of(ping), harness.heartbeatAnswered);
    }

    @ParameterizedTest
    @CsvSource({"false, false, false", "true, false, true", "false, true, true"})
    void reconnectionIsConfirmedForALeaseOrALostCall(boolean hasLease, boolean hasCall, boolean writes) {
        attachToZooKeeper(false);
        harness.needsProof = hasLease;
        if (hasCall) {
            send(new Request.Delete("/a", -1));
        }

        reconnect();

        assertEquals(writes, harness.seen.contains(EMPTY_WRITE));
    }

    /** The call may have claimed an item, and its recipe may be pausing when the connection breaks again. */
    @Test
    void lostCallIsRememberedUntilAWriteSucceeds() {
        attachToZooKeeper(false);
        send(new Request.Delete("/a", -1));
        reconnect();

        reconnect();
        assertEquals(List.of(EMPTY_WRITE), List.copyOf(harness.seen));
        harness.reply(Xid.PING_SYNC, 0);
        assertEquals(List.of(harness.heartbeatSent.getLast()), harness.heartbeatAnswered);

        reconnect();
        assertEquals(List.of(), List.copyOf(harness.seen));
    }

    @Test
    void readOnlyServerGetsNoWrite() {
        attachToZooKeeper(true);
        harness.needsProof = true;

        ping();

        assertEquals(List.of(), List.copyOf(harness.seen));
    }

    @Test
    void ordinarySessionOfPinfoldSendsOnlyPings() {
        harness.needsProof = true;
        harness.start();
        harness.attach();
        long ping = ping();

        harness.pong();

        assertEquals(List.of(), List.copyOf(harness.seen));
        assertEquals(ping, harness.heartbeatAnswered.getLast());
    }

    /** {@return when the handshake was sent} */
    private long attachToZooKeeper(boolean isReadOnly) {
        harness.password = ZooKeeperPassword.of(SESSION);
        harness.start();
        harness.connect();
        harness.accept(SESSION, TIMEOUT_MILLIS, isReadOnly);
        return harness.now;
    }

    private void reconnect() {
        harness.breakConnection();
        harness.seen.clear();
        while (!harness.open) {
            harness.pass(T / 1000);
        }
        harness.attach();
    }

    /** {@return when the next ping was sent} */
    private long ping() {
        harness.pass(T / 6);
        assertEquals(1, harness.takePings());
        return harness.heartbeatSent.getLast();
    }

    /** {@return the xid} */
    private int send(Request request) {
        harness.submit(new TestCall("call", request, new ArrayList<>()));
        return harness.next().xid();
    }
}
