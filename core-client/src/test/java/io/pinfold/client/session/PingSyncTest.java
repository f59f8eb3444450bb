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
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower of Apache ZooKeeper answers pings without its leader. */
class PingSyncTest {
    @Test
    void pingProvesASessionOfZooKeeperOnlyWithItsSync() {
        SessionHarness harness = afterFirstPing(false);
        long sentNanos = harness.now;
        assertEquals(new Request.Sync("/"), harness.nextRequest(Xid.PING_SYNC));

        harness.pong();
        harness.pass(T / 10);
        assertEquals(List.of(), harness.heartbeatAnswered);

        harness.reply(Xid.PING_SYNC, 0);
        assertEquals(List.of(sentNanos), harness.heartbeatAnswered);
    }

    @Test
    void refusedSyncProvesNothingAndKeepsTheConnection() {
        SessionHarness harness = afterFirstPing(false);

        harness.pong();
        harness.reply(Xid.PING_SYNC, ErrorCode.SESSION_MOVED.number());

        assertEquals(List.of(), harness.heartbeatAnswered);
        assertTrue(harness.open);
    }

    @Test
    void readOnlyServerGetsNoSync() {
        assertEquals(List.of(), List.copyOf(afterFirstPing(true).seen));
    }

    private static SessionHarness afterFirstPing(boolean isReadOnly) {
        SessionHarness harness = new SessionHarness(1, 1 << 20, null, isReadOnly);
        harness.password = ZooKeeperPassword.of(SESSION);
        harness.start();
        harness.connect();
        harness.accept(SESSION, TIMEOUT_MILLIS, isReadOnly);
        harness.heartbeatAnswered.clear();
        harness.pass(T / 6);
        assertEquals(1, harness.takePings());
        return harness;
    }
}
