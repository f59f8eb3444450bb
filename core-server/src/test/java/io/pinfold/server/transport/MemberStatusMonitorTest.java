package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.Role;
import io.pinfold.server.engine.MemberStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MemberStatusMonitorTest {
    private final MemberStatusMonitor monitor = new MemberStatusMonitor("1");

    @Test
    void formerLeaderFollowsOnceItsSuccessorAnswersRequests() {
        monitor.accept(new MemberStatus(Role.LEADER, 1, 1, true, true, true, 0));
        assertFalse(monitor.awaitFollowing(Duration.ZERO));

        monitor.accept(new MemberStatus(Role.FOLLOWER, 0, 2, false, true, true, 0));
        assertFalse(monitor.awaitFollowing(Duration.ZERO), "the successor is not elected yet");

        monitor.accept(new MemberStatus(Role.FOLLOWER, 2, 2, false, true, true, 0));
        assertFalse(monitor.awaitFollowing(Duration.ZERO), "the successor has not committed its barrier yet");

        monitor.accept(new MemberStatus(Role.FOLLOWER, 2, 2, true, true, true, 0));
        assertTrue(monitor.awaitFollowing(Duration.ZERO));
    }
}
