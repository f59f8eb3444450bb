package io.pinfold.testing.sim.oracle;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.LogEntry;
import org.junit.jupiter.api.Test;

class ConsensusOraclesTest {
    private final InvariantHarness harness = new InvariantHarness();

    @Test
    void twoLeadersOfOneEpochAreDetected() {
        harness.onEvent(new SimEvent.LeadershipBegun(0, 1, 7));
        harness.onEvent(new SimEvent.LeadershipBegun(0, 2, 8));
        InvariantHarness.assertViolates(
                ElectionSafety.class, () -> harness.onEvent(new SimEvent.LeaderServing(0, 3, 7)));
    }

    @Test
    void secondVoteInOneEpochIsDetected() {
        harness.onEvent(new SimEvent.Voted(0, 1, 7, 2, 7, 2));
        harness.onEvent(new SimEvent.Voted(0, 1, 7, 2, 7, 2));
        InvariantHarness.assertViolates(
                ElectionSafety.class, () -> harness.onEvent(new SimEvent.Voted(0, 1, 7, 3, 7, 3)));
    }

    @Test
    void voteThatIsNotDurableIsDetected() {
        InvariantHarness.assertViolates(
                DurableBeforeAck.class, () -> harness.onEvent(new SimEvent.Voted(0, 1, 7, 2, 6, 2)));
    }

    @Test
    void durableVoteForAnotherCandidateIsDetected() {
        InvariantHarness.assertViolates(
                DurableBeforeAck.class, () -> harness.onEvent(new SimEvent.Voted(0, 1, 7, 2, 7, 1)));
    }

    @Test
    void acknowledgementBeforeDurabilityIsDetected() {
        harness.onEvent(new SimEvent.Acknowledged(0, 1, 5, 5));
        InvariantHarness.assertViolates(
                DurableBeforeAck.class, () -> harness.onEvent(new SimEvent.Acknowledged(0, 1, 6, 5)));
    }

    @Test
    void differentHistoriesAtOneZxidAreDetected() {
        harness.onEvent(new SimEvent.Appended(0, 1, entry(1, 1)));
        harness.onEvent(new SimEvent.Appended(0, 1, entry(2, 1)));
        harness.onEvent(new SimEvent.Appended(0, 2, entry(1, 1)));
        InvariantHarness.assertViolates(
                LogMatching.class, () -> harness.onEvent(new SimEvent.Appended(0, 2, entry(2, 9))));
    }

    @Test
    void gapInALogIsDetected() {
        harness.onEvent(new SimEvent.Appended(0, 1, entry(1, 1)));
        harness.onEvent(new SimEvent.Appended(0, 1, entry(2, 1)));
        harness.onEvent(new SimEvent.Appended(0, 1, entry(3, 1)));
        harness.onEvent(new SimEvent.Appended(0, 2, entry(1, 1)));
        InvariantHarness.assertViolates(
                LogMatching.class, () -> harness.onEvent(new SimEvent.Appended(0, 2, entry(3, 1))));
    }

    @Test
    void truncatedLogMayContinueWithAnotherHistory() {
        harness.onEvent(new SimEvent.Appended(0, 1, entry(1, 1)));
        harness.onEvent(new SimEvent.Appended(0, 1, entry(2, 1)));
        harness.onEvent(new SimEvent.LogTruncated(0, 1, 1));
        harness.onEvent(new SimEvent.Appended(0, 1, entry(0x100000000L, 3)));
        harness.onEvent(new SimEvent.SnapshotInstalled(0, 2, 1));
        harness.onEvent(new SimEvent.Appended(0, 2, entry(0x100000000L, 3)));
    }

    @Test
    void leaderWithoutACommittedEntryIsDetected() {
        harness.onEvent(new SimEvent.Appended(0, 1, entry(1, 1)));
        harness.onEvent(new SimEvent.Committed(0, 1, entry(1, 2)));
        harness.onEvent(new SimEvent.SnapshotInstalled(0, 2, 1));
        harness.onEvent(new SimEvent.LeadershipBegun(0, 2, 1));
        InvariantHarness.assertViolates(
                LeaderCompleteness.class, () -> harness.onEvent(new SimEvent.LeadershipBegun(0, 1, 2)));
    }

    @Test
    void leaderElectedByALateVoteNeedNotHaveWhatALaterEpochCommitted() {
        harness.onEvent(new SimEvent.LeadershipBegun(0, 1, 3));
        harness.onEvent(new SimEvent.Committed(0, 1, entry(1, 2)));

        harness.onEvent(new SimEvent.LeadershipBegun(0, 2, 2));

        InvariantHarness.assertViolates(
                LeaderCompleteness.class, () -> harness.onEvent(new SimEvent.LeadershipBegun(0, 2, 4)));
    }

    @Test
    void entryCommittedWithDifferentBytesIsDetected() {
        harness.onEvent(new SimEvent.Committed(0, 1, entry(1, 2)));
        harness.onEvent(new SimEvent.Committed(0, 2, entry(1, 2)));
        assertThrows(Violation.class, () -> harness.onEvent(new SimEvent.Committed(0, 3, entry(1, 3))));
    }

    @Test
    void entryCommittedAfterAnotherOneIsDetected() {
        harness.onEvent(new SimEvent.Committed(0, 1, entry(2, 2)));
        assertThrows(Violation.class, () -> harness.onEvent(new SimEvent.Committed(0, 2, entry(1, 2))));
    }

    @Test
    void durableEntryCountsDespiteLaterDamage() {
        harness.onEvent(new SimEvent.ClusterCreated(0, InvariantHarness.members(1, 2, 3)));
        harness.onEvent(new SimEvent.EntriesDurable(0, 1, 2));
        harness.onEvent(new SimEvent.EntriesDurable(0, 2, 2));
        harness.onEvent(new SimEvent.Restarted(5, 2, 1));
        harness.onEvent(new SimEvent.SnapshotInstalled(5, 2, 1));
        harness.onEvent(new SimEvent.Committed(6, 1, entry(2, 2)));
    }

    @Test
    void commitOnAMinorityIsDetected() {
        harness.onEvent(new SimEvent.ClusterCreated(0, InvariantHarness.members(1, 2, 3)));
        harness.onEvent(new SimEvent.EntriesDurable(0, 1, 1));
        harness.onEvent(new SimEvent.EntriesDurable(0, 2, 1));
        harness.onEvent(new SimEvent.Committed(0, 1, entry(1, 2)));
        harness.onEvent(new SimEvent.EntriesDurable(0, 1, 2));
        InvariantHarness.assertViolates(
                CommittedByQuorum.class, () -> harness.onEvent(new SimEvent.Committed(0, 1, entry(2, 2))));
    }

    @Test
    void commitByTheQuorumOfAFormerMembershipIsDetected() {
        harness.onEvent(new SimEvent.ClusterCreated(0, InvariantHarness.members(1)));
        harness.onEvent(new SimEvent.EntriesDurable(0, 1, 2));
        harness.onEvent(new SimEvent.EntriesDurable(0, 2, 1));
        harness.onEvent(new SimEvent.Committed(0, 1, membership(1, InvariantHarness.members(1, 2))));
        InvariantHarness.assertViolates(
                CommittedByQuorum.class, () -> harness.onEvent(new SimEvent.Committed(0, 1, entry(2, 2))));
    }

    @Test
    void membershipWithDisjointQuorumsIsDetected() {
        harness.onEvent(new SimEvent.ClusterCreated(0, InvariantHarness.members(1, 2, 3)));
        for (int member = 1; member <= 5; member++) {
            harness.onEvent(new SimEvent.EntriesDurable(0, member, 2));
        }
        harness.onEvent(new SimEvent.Committed(0, 1, membership(1, InvariantHarness.members(1, 2, 3, 4))));
        InvariantHarness.assertViolates(
                MembershipQuorums.class,
                () -> harness.onEvent(
                        new SimEvent.Committed(0, 1, membership(2, InvariantHarness.members(2, 3, 4, 5, 6)))));
    }

    @Test
    void differentStatesAtOneZxidAreDetected() {
        harness.onEvent(new SimEvent.StateDigested(0, 1, 5, 77));
        harness.onEvent(new SimEvent.StateDigested(0, 2, 6, 78));
        InvariantHarness.assertViolates(
                TreeDigest.class, () -> harness.onEvent(new SimEvent.StateDigested(0, 2, 5, 78)));
    }

    @Test
    void queueBeyondItsLimitIsDetected() {
        harness.onEvent(new SimEvent.ResourceUsed(0, 1, "bytes for peer 2", 10, 10));
        InvariantHarness.assertViolates(
                ResourceBounds.class,
                () -> harness.onEvent(new SimEvent.ResourceUsed(0, 1, "bytes for peer 2", 11, 10)));
    }

    /** An entry whose content the model ignores. */
    private static LogEntry entry(long zxid, int content) {
        return new LogEntry(zxid, new byte[] {9, (byte) content});
    }

    private static LogEntry membership(long zxid, ClusterMembership membership) {
        return new LogEntry(zxid, membership.toPayload());
    }
}
