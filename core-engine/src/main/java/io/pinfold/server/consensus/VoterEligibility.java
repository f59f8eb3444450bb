package io.pinfold.server.consensus;

import java.util.Map;

/**
 * Decides whose votes and acknowledgements count. A member with an empty data directory has lost its earlier votes. So the
 * membership records the incarnation of each member: the id of its data directory. Messages from another directory do not count.
 *
 * <p>Confined to its {@link Replica}.
 */
final class VoterEligibility {
    private final MembershipHistory memberships;
    private final Map<Integer, PeerHello> links;
    private final int self;
    private final long ownIncarnation;
    /** Whether the directory belongs to a cluster. */
    private boolean joined;
    /** Whether votes of this member mean something: it was there when its cluster began, or was admitted later. */
    private boolean admitted;

    /** Looks at what the disk knew at the start; the memberships are those of the recovered log. */
    VoterEligibility(
            ReplicaOptions options,
            RecoveredReplica recovered,
            MembershipHistory memberships,
            Map<Integer, PeerHello> links) {
        this.memberships = memberships;
        this.links = links;
        this.self = options.memberId();
        this.ownIncarnation = options.incarnation();
        this.joined = recovered.joined();
        this.admitted = recovered.admitted()
                || recovered.membershipLogged() && recovered.membership().incarnationOf(self) == ownIncarnation
                || isNamed(); // a crash may have lost the record of the admission
    }

    /** {@return whether the directory belongs to a cluster} */
    boolean hasJoined() {
        return joined;
    }

    // ---- this member ----

    /** {@return whether this member may vote: its empty log must not be the result of a loss} */
    boolean mayVote() {
        return joined && admitted;
    }

    /** {@return whether votes and acknowledgements of this member count, as far as it knows} */
    boolean isVoting() {
        return mayVote() && memberships.current().isVoter(self) && voteCounts(self);
    }

    /**
     * Admits this member if its incarnation is committed: from now on its votes mean something. A new voter has never voted as one,
     * and votes at once, or the change might never be agreed on.
     *
     * @return whether it was admitted just now
     */
    boolean admit() {
        if (admitted || !joined || !isNamed()) {
            return false;
        }
        admitted = true;
        return true;
    }

    private boolean isNamed() {
        return memberships.committedIncarnation(self) == ownIncarnation || memberships.newlyNames(self, ownIncarnation);
    }

    /** The directory belongs to a cluster now, perhaps as one of those that were there in the beginning. */
    void joined(boolean isAdmitted) {
        joined = true;
        admitted |= isAdmitted;
    }

    // ---- all members ----

    /** {@return whether a member is linked with the data directory whose votes and acknowledgements count} */
    boolean hasRecordedDirectory(int id) {
        return memberships.givesVote(id, currentIncarnation(id));
    }

    /** {@return whether the vote of a member counts} Before the first membership nothing is recorded, and only founders vote. */
    boolean voteCounts(int id) {
        return memberships.isLogged() ? hasRecordedDirectory(id) : currentIncarnation(id) != 0;
    }

    /** {@return whether a member is linked whose data directory does not count} With such members alone, nothing can be decided. */
    boolean isPowerless(int id) {
        return currentIncarnation(id) != 0 && !voteCounts(id);
    }

    /** {@return the incarnation of a member, as it says; 0 while it is not linked} */
    long currentIncarnation(int id) {
        if (id == self) {
            return ownIncarnation;
        }
        PeerHello hello = links.get(id);
        return hello == null ? 0 : hello.incarnation();
    }

    /**
     * {@return the incarnation of a member that may be told that its votes mean something} It may not have the entry
     * yet that makes it a voter, and be needed for committing that.
     */
    long admittedIncarnation(int id) {
        long current = currentIncarnation(id);
        boolean votes = memberships.current().partnersOf(id).stream().anyMatch(this::hasRecordedDirectory)
                || memberships.newlyNames(id, current);
        return current != 0 && votes ? current : memberships.committedIncarnation(id);
    }
}
