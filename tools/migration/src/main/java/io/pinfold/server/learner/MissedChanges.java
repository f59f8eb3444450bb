package io.pinfold.server.learner;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds out how many changes are missing here, before the leader is asked for them. It has the latest 500 in memory. Earlier ones it
 * reads from its log, and commits nothing meanwhile, so a snapshot is better then: that delays nobody. Stateless.
 */
final class MissedChanges {
    private static final int MOST = 400;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final Pattern ZXID = Pattern.compile("(?m)^Zxid: 0x([0-9a-f]{1,16})$");

    private MissedChanges() {}

    /**
     * {@return whether the leader still has all of them in memory} If it does not tell its last change, the answer is no.
     *
     * @param lastZxid the last change that is known here
     * @param wasFollowing whether this member followed until the former leader was lost, so that it has all of its changes
     */
    static boolean areFew(Sockets sockets, OldEnsemble.Server leader, long lastZxid, boolean wasFollowing) {
        if (leader.clientPort() == 0) {
            return false;
        }
        try {
            Matcher zxid = ZXID.matcher(OldServerProbe.ask(sockets, leader, TIMEOUT_MILLIS));
            return zxid.find() && areFew(Long.parseUnsignedLong(zxid.group(1), 16), lastZxid, wasFollowing);
        } catch (IOException e) {
            return false; // then a snapshot is read
        }
    }

    static boolean areFew(long leaderZxid, long lastZxid, boolean wasFollowing) {
        boolean isSameEpoch = leaderZxid >>> 32 == lastZxid >>> 32;
        boolean isNextEpoch = leaderZxid >>> 32 == (lastZxid >>> 32) + 1; // a leader between them may have changed much
        long missed = isSameEpoch ? leaderZxid - lastZxid : leaderZxid & 0xffff_ffffL;
        return missed <= MOST && (isSameEpoch || isNextEpoch && wasFollowing);
    }
}
