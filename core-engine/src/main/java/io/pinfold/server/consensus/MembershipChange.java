package io.pinfold.server.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members in steps: new voters first copy all data. Then the old and the new majority commit the joint membership,
 * and after that the new one. Also records the data directory of each member, so that a member with a new one votes only after it
 * has copied all data. Confined to its {@link LeaderState}.
 */
final class MembershipChange {
    /** The last change is not complete. */
    static final long UNDER_WAY = 0;
    /** The last change was abandoned. */
    static final long GIVEN_UP = -1;

    private static final int TIMEOUT_ELECTIONS = 30;
    /** The most fsyncs that a member needs between two signs of progress, which is when it installs a snapshot. */
    private static final int FSYNCS_WITHOUT_PROGRESS = 12;

    final AddressChecks addresses;

    private final Replica replica;
    private final LeaderState leader;
    private final TreeMap<Integer, LogReplicator> peers;
    private @Nullable ClusterMembership target;
    /** The round of messages that began with the last change. */
    private long round;

    private long timeoutNanos;
    /** What was committed one to two {@linkplain #markIntervalNanos intervals} ago. */
    private long earlierCommitZxid = Long.MAX_VALUE;
    /** What was committed at the last mark, which becomes the earlier one after an interval. */
    private long markedCommitZxid = Long.MAX_VALUE;

    private long markedNanos;
    /** What {@link #copied(ClusterMembership)} was when the timeout began. */
    private long copied;

    private long outcome = UNDER_WAY;
    /** The last membership that this member's file would not change; compared by identity, because it is asked in each turn. */
    private @Nullable ClusterMembership complete;
    /** Likewise, the last membership for which {@link #followFiles} had nothing to do with the present links and probes. */
    private @Nullable ClusterMembership followed;

    MembershipChange(Replica replica, LeaderState leader, TreeMap<Integer, LogReplicator> peers) {
        this.replica = replica;
        this.leader = leader;
        this.peers = peers;
        this.addresses = new AddressChecks(replica, leader::isHeard);
    }

    /** {@return whether the change could begin} */
    boolean begin(ClusterMembership wanted) {
        if (target != null
                || replica.memberships.isChanging()
                || wanted.voters().isEmpty()
                || wanted.isJoint()) {
            return false;
        }
        target = wanted;
        outcome = UNDER_WAY;
        round = leader.readIndexes.nextRound();
        extend();
        ClusterMembership current = replica.membership();
        List<ClusterMember> learners = wanted.members().stream()
                .filter(member -> current.find(member.id()) == null)
                .toList();
        if (!learners.isEmpty()) {
            // This entry already makes a new observer a member, so a reconfig has to clear the flag here.
            leader.propose(current.withLearners(learners)
                    .followingFiles(wanted.followsFiles())
                    .toPayload());
        } else {
            goOn();
        }
        return true;
    }

    /** Something was committed. */
    void onCommitted() {
        ClusterMembership current = replica.membership();
        if (replica.memberships.isChanging()) {
            return;
        }
        if (current.isJoint()) {
            target = null;
            outcome = leader.propose(current.completed().toPayload());
        } else if (target == null && !current.isVoter(replica.self)) {
            leader.handover.stepAside();
        } else {
            readmit(replica.self);
            if (target != null) {
                peers.keySet().forEach(this::readmit); // they may have to agree on the change
                goOn();
            }
        }
    }

    /** {@return the zxid of the entry with which the last change is complete, {@link #UNDER_WAY} or {@link #GIVEN_UP}} */
    long outcome() {
        return outcome;
    }

    /** A link was opened or closed, so the configuration files may agree now. */
    void onLinkChanged(int peer) {
        addresses.onLinkChanged(peer);
        followed = null;
    }

    /** Time went on. */
    void advance() {
        if (replica.serving() && replica.now - markedNanos >= markIntervalNanos()) {
            markedNanos = replica.now;
            earlierCommitZxid = markedCommitZxid;
            markedCommitZxid = replica.commitZxid();
        }
        if (addresses.advance()) {
            followed = null;
        }
        if (target == null) {
            if (leader.isAccepting() && replica.memberships.isSettled() && !followFiles()) {
                admitListed();
            }
        } else if (copied(target) != copied) {
            extend();
        } else if (timeoutNanos + slownessNanos() < replica.now && !replica.memberships.isChanging()) {
            giveUp();
        }
    }

    /** While clients write, a member that has caught up still lacks what was committed while its acknowledgement was on its way. */
    private long markIntervalNanos() {
        long slowest = 0;
        for (int peer : replica.links.keySet()) {
            if (!replica.membership().isVoter(peer) || !replica.eligibility.hasRecordedDirectory(peer)) {
                slowest = Math.max(slowest, replica.acknowledgementNanos(peer));
            }
        }
        return replica.options.heartbeatNanos() + slowest + slowest / 4;
    }

    /** {@return how much later a change is abandoned because of slow disks and links} */
    private long slownessNanos() {
        long slowest = 0;
        for (int peer : replica.links.keySet()) {
            slowest = Math.max(slowest, replica.effects.roundTripNanos(peer) + replica.effects.fsyncNanos(peer));
        }
        return FSYNCS_WITHOUT_PROGRESS * Math.max(slowest, replica.effects.fsyncNanos(replica.self));
    }

    private void extend() {
        timeoutNanos = replica.now + TIMEOUT_ELECTIONS * replica.options.electionNanos();
        copied = target == null ? 0 : copied(target);
    }

    /** {@return a number that changes as long as those who shall vote copy data} */
    private long copied(ClusterMembership wanted) {
        long sum = 0;
        for (int voter : wanted.voters()) {
            LogReplicator peer = peers.get(voter);
            if (peer != null && !replica.eligibility.hasRecordedDirectory(voter)) {
                sum += peer.durableZxid + peer.snapshot.acknowledgedBlocks();
            }
        }
        return sum;
    }

    /** Takes the next step towards the list on which the configuration files agree. {@return whether {@link #admitListed} has to wait} */
    private boolean followFiles() {
        ClusterMembership current = replica.membership();
        FileAgreement files = replica.files;
        if (current == followed || !files.own().hasLines()) {
            return false;
        }
        if (!current.followsFiles() && files.confirmsMembers()) {
            boolean hasQuorum = current.isQuorum(leader::isHeard, replica.eligibility::hasRecordedDirectory);
            if (hasQuorum) {
                leader.propose(current.followingFiles(true).toPayload());
            }
            return hasQuorum;
        }
        ConfiguredMembers list = files.agreedList();
        if (list == null) {
            addresses.clear();
            followed = current;
            return false;
        }
        if (!list.voters().contains(replica.self)) {
            leader.handover.offerTo(list.voters()::contains); // this member's file may lack the new members
            return true;
        }
        return changeTo(list);
    }

    private boolean changeTo(ConfiguredMembers list) {
        ClusterMembership current = replica.membership();
        addresses.check(
                replica.files.moving(list),
                list.voters().stream().filter(current::isVoter).toList());
        ClusterMembership wanted = replica.listed.published(replica.files.target(list, addresses::permits));
        if (wanted.members().equals(current.completed().members())) {
            // The successor probes again, so it must not hand back before it has its own results.
            if (replica.files.lacksOwnLine(wanted, list) && addresses.permits(replica.self) && !addresses.isPending()) {
                leader.handover.offerTo(id -> true);
            } else {
                followed = current;
            }
            return leader.handover.isUnderWay();
        }
        if (list.voters().stream().allMatch(this::hasAllData)) {
            beginListed(wanted);
            return true;
        }
        // Adding the new member of a replacement alone would raise the quorum while the old one may be gone.
        return replica.files.isReducing(list);
    }

    private boolean hasAllData(int id) {
        return hasLearned(id)
                && leader.isHeard(id)
                && (!replica.membership().isVoter(id) || replica.eligibility.hasRecordedDirectory(id));
    }

    private void beginListed(ClusterMembership wanted) {
        replica.effects.notice(
                ClusterWarning.MEMBERS_CHANGING,
                wanted.members().stream()
                        .map(ClusterMember::line)
                        .collect(Collectors.joining(" ", "the configuration files change the members to ", "")));
        begin(wanted);
    }

    /** Members that all configuration files list since the last restarts join when they have learned everything. */
    private void admitListed() {
        ClusterMembership current = replica.membership();
        if (current == complete) {
            return;
        }
        List<ClusterMember> joining = replica.listed.joining();
        boolean ready = joining.stream().allMatch(member -> member.observer() || hasLearned(member.id()));
        List<ClusterMember> members = new ArrayList<>(ready ? joining : List.of());
        for (ClusterMember member : current.completed().members()) {
            members.add(member.id() == replica.self ? replica.listed.withAddress(member) : member);
        }
        ClusterMembership wanted =
                replica.listed.published(ClusterMembership.of(members)).followingFiles(current.followsFiles());
        if (wanted.members().equals(current.completed().members())) {
            complete = replica.listed.added().isEmpty() ? current : null;
        } else if (wanted.isQuorum(leader::isHeard)) {
            beginListed(wanted);
        }
    }

    /** The new voters did not copy all data in time, so the change is abandoned. */
    private void giveUp() {
        target = null;
        outcome = GIVEN_UP;
        ClusterMembership current = replica.membership();
        ClusterMembership before = current.completed();
        if (!before.equals(current)) {
            leader.propose(before.toPayload());
        }
    }

    /** A peer has come further. */
    void onProgress(int peer) {
        goOn();
        readmit(peer);
        readmit(replica.self); // a leader with a new directory may have lacked a quorum for that at its last commit
    }

    private void goOn() {
        ClusterMembership wanted = target;
        ClusterMembership current = replica.membership();
        if (wanted == null
                || !leader.isAccepting()
                || !replica.memberships.isSettled()
                || !wanted.voters().stream().allMatch(id -> current.isVoter(id) || hasLearned(id))) {
            return;
        }
        // An observer that becomes a voter may have another directory than the recorded one.
        IntPredicate gains = id -> wanted.isVoter(id) && !current.isVoter(id);
        IntPredicate isNoted = gains.or(id -> !current.isVoter(id) && current.incarnationOf(id) == 0);
        ClusterMembership joint = current.joinedWith(
                wanted.withIncarnations(id -> isNoted.test(id) ? learnedIncarnation(id) : current.incarnationOf(id)));
        // Without a quorum for it, this leadership would end, and no other one could begin.
        if (joint.isQuorum(gains.or(replica.eligibility::hasRecordedDirectory).and(this::isAlive))) {
            leader.propose(joint.toPayload());
        }
    }

    /** A member that was heard a moment before a change was requested may be gone by then. */
    private boolean isAlive(int id) {
        LogReplicator peer = peers.get(id);
        return id == replica.self || peer != null && peer.round >= round && leader.isHeard(id);
    }

    private long learnedIncarnation(int id) {
        return hasLearned(id) ? replica.eligibility.currentIncarnation(id) : 0;
    }

    /** {@return whether a member has everything but the last entries, which a slower one always lacks while clients write} */
    private boolean hasLearned(int id) {
        LogReplicator peer = peers.get(id);
        return id == replica.self
                || peer != null
                        && peer.mode == LogReplicator.Mode.STREAMING
                        && peer.durableZxid >= Math.min(earlierCommitZxid, replica.commitZxid());
    }

    /**
     * Writes the first membership. Nothing was committed when this leader requested its votes, so the directories that were linked by
     * then have forgotten nothing. One that was linked later may replace a founder that has committed under another leader.
     */
    void recordFounders(Set<Integer> founders) {
        if (!replica.memberships.isLogged()) {
            ClusterMembership current = replica.membership();
            ClusterMembership first =
                    current.withIncarnations(id -> id == replica.self || founders.contains(id) || !current.isVoter(id)
                            ? replica.eligibility.currentIncarnation(id)
                            : ClusterMember.NO_DIRECTORY);
            leader.propose(replica.listed
                    .published(first)
                    .followingFiles(replica.files.confirmsMembers())
                    .toPayload());
        }
    }

    /**
     * Notes a directory that was not known, when its member has learned everything. If another one is on record, an entry of its own
     * takes the vote from that first: so the log shows whose votes count also after a restart, when nobody knows yet what is committed.
     */
    private void readmit(int id) {
        ClusterMembership current = replica.membership();
        long recorded = current.incarnationOf(id);
        long incarnation = replica.eligibility.currentIncarnation(id);
        if (recorded == incarnation
                || incarnation == 0
                || !current.isMember(id)
                || !leader.isAccepting()
                || !replica.memberships.isSettled()
                || !hasLearned(id)) {
            return;
        }
        boolean replaced = current.isVoter(id) && recorded != ClusterMember.NO_DIRECTORY;
        long noted = replaced ? ClusterMember.NO_DIRECTORY : incarnation;
        ClusterMembership next = current.withIncarnations(other -> other == id ? noted : current.incarnationOf(other));
        IntPredicate counts = other -> other == id && !replaced || replica.eligibility.hasRecordedDirectory(other);
        if (next.isQuorum(other -> replica.isUp(other) && leader.isHeard(other), counts)) {
            leader.propose(next.toPayload());
        }
    }
}
