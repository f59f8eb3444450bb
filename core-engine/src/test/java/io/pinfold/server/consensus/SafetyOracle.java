package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import io.pinfold.server.storage.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what was ever committed and who led, and throws a {@link Violation} when a member contradicts that. Entries are
 * identified by their chain value, which covers the whole log before them.
 */
final class SafetyOracle {
    /** What a member did. */
    sealed interface Event {}

    record Elected(long epoch, int id, long incarnation) implements Event {}

    record Proposed(long zxid, ClusterMembership membership) implements Event {}

    /** @param deciding the membership under which a leader counted acknowledgements; null for a follower */
    record Committed(
            int id,
            long epoch,
            long previousZxid,
            LogEntry entry,
            long chain,
            @Nullable ClusterMembership deciding) implements Event {}

    /** A directory that was not a founder may vote from now on. */
    record Admitted() implements Event {}

    record ReadRequested(long token) implements Event {}

    record ReadConfirmed(int id, long token, long appliedZxid) implements Event {}

    /** The log of a leader. */
    interface LeaderLog {
        boolean holds(long zxid, long chain);
    }

    /** @param epoch the epoch of the member that committed the entry first */
    private record Commit(long chain, long epoch) {}

    private final TreeMap<Long, Commit> committed = new TreeMap<>();
    /** The directory of the leader of each epoch. */
    private final TreeMap<Long, Long> leaders = new TreeMap<>();
    /** The last committed zxid at the time of each pending sync. */
    private final TreeMap<Long, Long> reads = new TreeMap<>();
    /** The memberships that leaders appended after the last committed entry. */
    private final TreeMap<Long, ClusterMembership> proposed = new TreeMap<>();

    private @Nullable ClusterMembership agreed;
    private @Nullable Intent intent;

    SafetyOracle copy() {
        SafetyOracle copy = new SafetyOracle();
        copy.committed.putAll(committed);
        copy.leaders.putAll(leaders);
        copy.reads.putAll(reads);
        copy.proposed.putAll(proposed);
        copy.agreed = agreed;
        copy.intent = intent;
        return copy;
    }

    long fingerprint() {
        long hash = 0;
        for (Commit commit : committed.values()) {
            hash = Fingerprint.mix(Fingerprint.mix(hash, commit.chain), commit.epoch);
        }
        for (Map<Long, Long> numbers : List.of(leaders, reads)) {
            hash = Fingerprint.mix(hash, numbers.size());
            for (Map.Entry<Long, Long> entry : numbers.entrySet()) {
                hash = Fingerprint.mix(Fingerprint.mix(hash, entry.getKey()), entry.getValue());
            }
        }
        return Fingerprint.mix(hash, proposed.hashCode());
    }

    // ---- checks ----

    /** @param disks all directories that a member has had: a leader may count one that was replaced after it acknowledged */
    void observe(Event event, IntFunction<List<SmallDisk>> disks) {
        if (event instanceof Elected elected) {
            Long before = leaders.putIfAbsent(elected.epoch, elected.incarnation);
            if (before != null && before != elected.incarnation) {
                throw new Violation(
                        Property.ELECTION_SAFETY,
                        "member " + elected.id + " is the second leader of epoch " + elected.epoch);
            }
        } else if (event instanceof Proposed proposal && proposal.zxid > lastCommitted()) {
            proposed.put(proposal.zxid, proposal.membership);
            if (intent != null) {
                intent.requirePermitted(proposal.membership);
            }
        } else if (event instanceof Committed commit) {
            onCommitted(commit, disks);
        } else if (event instanceof ReadRequested read) {
            reads.put(read.token, lastCommitted());
        } else if (event instanceof ReadConfirmed read) {
            Long required = reads.remove(read.token);
            if (required != null && read.appliedZxid < required) {
                throw new Violation(
                        Property.READ_AFTER_SYNC,
                        "member " + read.id + " confirms a sync without " + Told.zxid(required));
            }
        }
    }

    private void onCommitted(Committed commit, IntFunction<List<SmallDisk>> disks) {
        LogEntry entry = commit.entry;
        Commit known = committed.get(entry.zxid());
        if (known != null ? known.chain != commit.chain : commit.previousZxid != lastCommitted()) {
            throw new Violation(
                    Property.ONE_SEQUENCE,
                    "member " + commit.id + " commits " + Told.entry(entry) + " after " + Told.zxid(commit.previousZxid)
                            + ", which does not continue what others have committed");
        }
        if (known != null) {
            return;
        }
        // Without an entry of this epoch after it, a candidate of an epoch in between could still replace the entry.
        IntPredicate hasIt = id -> disks.apply(id).stream()
                .anyMatch(disk -> disk.hadDurably(entry.zxid()) && disk.hasReached(commit.epoch));
        if (commit.deciding != null && !FaultModel.isMajority(commit.deciding, hasIt)) {
            throw new Violation(
                    Property.DURABILITY, "no majority has " + Told.entry(entry) + " and the barrier on disk");
        }
        committed.put(entry.zxid(), new Commit(commit.chain, commit.epoch));
        proposed.headMap(entry.zxid(), true).clear();
        if (ClusterMembership.isMembership(entry.payload())) {
            agreed = SmallDisk.membership(entry.payload());
        }
    }

    /** A leader that a late vote elects need not have what later epochs have committed, because it can commit nothing. */
    void requireComplete(int id, long epoch, LeaderLog log) {
        Map.Entry<Long, Commit> last = committed.lastEntry();
        while (last != null && last.getValue().epoch > epoch) {
            last = committed.lowerEntry(last.getKey());
        }
        if (last != null && !log.holds(last.getKey(), last.getValue().chain)) {
            throw new Violation(
                    Property.LEADER_COMPLETENESS,
                    "member " + id + " leads epoch " + epoch + " without " + Told.zxid(last.getKey()));
        }
    }

    /** From now on, the members may only change to these. */
    void intend(ClusterMembership members) {
        intent = Intent.of(agreed, members);
    }

    boolean isIntentReached() {
        return intent == null || intent.isReachedBy(agreed);
    }

    // ---- the history ----

    long lastCommitted() {
        return committed.isEmpty() ? 0 : committed.lastKey();
    }

    /** {@return whether a later epoch has committed something, so that a leader of this one is deposed} */
    boolean isDeposed(long epoch) {
        return !committed.isEmpty() && committed.lastEntry().getValue().epoch > epoch;
    }

    /** {@return whether this entry was committed in a later epoch than that one} */
    boolean isCommittedAfter(long zxid, long epoch) {
        Commit commit = committed.get(zxid);
        return commit != null && commit.epoch > epoch;
    }

    boolean hasLeaderAfter(long epoch) {
        return leaders.higherKey(epoch) != null;
    }

    /** {@return the last committed membership; null before the first} */
    @Nullable
    ClusterMembership agreed() {
        return agreed;
    }

    /** {@return the last committed membership, and those that may still be committed} */
    List<ClusterMembership> inForce() {
        List<ClusterMembership> all = new ArrayList<>(proposed.values());
        if (agreed != null) {
            all.add(agreed);
        }
        return all;
    }
}
