package io.pinfold.server.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.rehearsal.FaultyEnsemble;
import io.pinfold.server.storage.LogEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replicas to which happens exactly what a test or a {@link Script} says. What they then ask for is
 * told as lines of text.
 */
final class SmallCluster extends FaultyEnsemble<SmallMember> {
    private static final long MILLI = 1_000_000;

    private final TreeMap<Integer, SmallDisk> disks = new TreeMap<>();

    /** Every entry that was ever committed, with the hash of the log up to it. */
    private final TreeMap<Long, String> committed = new TreeMap<>();

    private final TreeMap<Long, Integer> leaders = new TreeMap<>();
    /** What was committed when a leader was asked whether it leads, by question. */
    private final TreeMap<Long, Long> reads = new TreeMap<>();
    /** Copies of directories. */
    private final TreeMap<Integer, SmallDisk> kept = new TreeMap<>();

    private List<String> told = new ArrayList<>();
    private boolean isSilent;
    /** Whether only milestones are told: leaders, and what is committed. */
    private boolean isBrief;

    private ClusterMembership configured = ClusterMembership.of(List.of());
    /** The members in the configuration files of those that start. */
    private ClusterMembership listed = ClusterMembership.of(List.of());

    private long recentBytes = 1 << 20;
    private long maxCounter = 1L << 30;
    private long directories = 1000;
    private LongSupplier random = () -> 0;

    ClusterMembership configured() {
        return configured;
    }

    ClusterMembership listed() {
        return listed;
    }

    /** Without {@link #useChance}, every timeout has its shortest length. */
    ReplicaOptions options(int id, long incarnation) {
        return new ReplicaOptions(
                id,
                incarnation,
                50 * MILLI,
                300 * MILLI,
                8 * MILLI,
                500 * MILLI,
                300,
                1000,
                recentBytes,
                maxCounter,
                random);
    }

    // ---- what is told ----

    void tell(String line) {
        if (!isSilent) {
            told.add(line);
        }
    }

    /** Tells something that is left out when much happens at once. */
    void tellDetail(Supplier<String> line) {
        if (!isBrief) {
            tell(line.get());
        }
    }

    /** Leaves out all details from now on. */
    void beBrief() {
        isBrief = true;
    }

    private void briefly(Runnable events) {
        boolean wasBrief = isBrief;
        isBrief = true;
        events.run();
        isBrief = wasBrief;
    }

    List<String> takeTold() {
        List<String> taken = told;
        told = new ArrayList<>();
        return taken;
    }

    /** Whatever else a script is about: members never commit different entries at one place, or after different ones. */
    void onCommitted(int id, LogEntry entry, long chain) {
        String now = Told.entry(entry) + " #" + chain;
        String before = committed.putIfAbsent(entry.zxid(), now);
        assertEquals(before == null ? now : before, now, "committed by member " + id);
    }

    /** And no epoch has two leaders. */
    void onTurn(SmallMember member) {
        if (member.replica.role() == Role.LEADER) {
            Integer before = leaders.putIfAbsent(member.replica.epoch(), member.id);
            assertEquals(before == null ? member.id : before, member.id, "leaders of epoch " + member.replica.epoch());
        }
    }

    /** And a leader that confirms a read has what was committed before the question. */
    void onReadConfirmed(SmallMember member, long question) {
        assertTrue(
                member.appliedZxid >= reads.getOrDefault(question, 0L),
                () -> "member " + member.id + " confirms a read, but lacks what was committed before");
    }

    /** {@return how many entries were ever committed} */
    int committedCount() {
        return committed.size();
    }

    /** {@return the last entry that was ever committed} */
    long lastCommitted() {
        return committed.isEmpty() ? 0 : committed.lastKey();
    }

    /** {@return the member that takes proposals, or null; the one of the latest epoch if others do not know yet} */
    @Nullable
    SmallMember leader() {
        return members.values().stream()
                .filter(member -> member.replica.accepting())
                .max(Comparator.comparingLong(member -> member.replica.epoch()))
                .orElse(null);
    }

    /** {@return what is left after a power failure of all members, some of which do not come back} */
    SmallCluster afterPowerFailure(List<Integer> back) {
        SmallCluster left = new SmallCluster();
        left.configured = configured;
        left.listed = listed;
        left.recentBytes = recentBytes;
        left.committed.putAll(committed);
        left.leaders.putAll(leaders);
        back.forEach(id -> left.disks.put(id, disks.get(id).copy()));
        back.forEach(left::start);
        left.linkAll();
        return left;
    }

    // ---- members ----

    void configure(List<Integer> voters, List<Integer> observers) {
        List<ClusterMember> all = new ArrayList<>();
        voters.forEach(id -> all.add(listedAs(id, false)));
        observers.forEach(id -> all.add(listedAs(id, true)));
        configured = ClusterMembership.of(all);
    }

    void list(List<Integer> voters) {
        listed = ClusterMembership.of(
                voters.stream().map(id -> listedAs(id, false)).toList());
    }

    private static ClusterMember listedAs(int id, boolean observer) {
        return new ClusterMember(id, 0, observer, "m" + id, 1, 2, "");
    }

    void keepInMemory(long bytes) {
        recentBytes = bytes;
    }

    void useChance(long seed) {
        random = new SplittableRandom(seed)::nextLong;
    }

    void countUpTo(long counter) {
        maxCounter = counter;
    }

    /** {@return so many voters, of which the first leads} */
    static SmallCluster ledByFirst(int size) {
        SmallCluster cluster = new SmallCluster();
        cluster.configure(IntStream.rangeClosed(1, size).boxed().toList(), List.of());
        cluster.settleLedByFirst();
        return cluster;
    }

    /** Members with new directories, all linked, of whom the first was elected and has nothing left to do. */
    void settleLedByFirst() {
        isSilent = true;
        configured.members().forEach(member -> start(member.id()));
        linkAll();
        settle();
        if (configured.voters().size() == 1) {
            run(3000); // it waits for members that know it
        }
        pass(300, configured.members().get(0).id());
        settle();
        isSilent = false;
    }

    SmallDisk disk(int id) {
        return disks.get(id);
    }

    void start(int id) {
        SmallDisk disk = disks.computeIfAbsent(id, fresh -> new SmallDisk(++directories));
        SmallMember member = new SmallMember(id, disk, this);
        members.put(id, member);
        member.turn(() -> {});
    }

    void wipe(int id) {
        disks.remove(id);
    }

    /** {@return whether all members that the configuration file lists have data, so that they begin nothing new} */
    boolean isFounded() {
        return configured.members().stream()
                .allMatch(member -> disks.containsKey(member.id()) && disks.get(member.id()).joined);
    }

    /** {@return whether the configuration file lists another voter that has data} Otherwise new disks mean a new ensemble. */
    boolean isKnownBeside(int id) {
        return configured.voters().stream()
                .anyMatch(voter -> voter != id && disks.containsKey(voter) && disks.get(voter).joined);
    }

    /** Copies a directory, as after a power failure at this moment. */
    void keep(int id) {
        kept.put(id, disks.get(id).copy());
    }

    /** Puts the copy back in place. */
    void putBack(int id) {
        disks.put(id, kept.get(id).copy());
    }

    void damage(int id, int readable) {
        SmallDisk disk = disks.get(id);
        disk.damageAfter(Math.min(readable, disk.log.size()));
    }

    // ---- disks and clocks ----

    /** Lets a disk do the next thing that it was asked for. */
    void workOnce(int id) {
        SmallMember member = member(id);
        SmallMember.DiskJob job = member.diskWork.poll();
        if (job == null) {
            tell(id + "'s disk has nothing to do");
        } else {
            tell(id + "'s disk is done with: " + job.what().get());
            member.turn(job.done());
        }
    }

    /** Tells the milestones only. */
    @Override
    public void settle() {
        briefly(super::settle);
    }

    /** Tells the milestones only. */
    @Override
    public void run(long millis) {
        briefly(() -> super.run(millis));
    }

    // ---- what a script asks of a member ----

    void propose(int id, List<String> payloads) {
        SmallMember member = member(id);
        member.turn(() -> {
            for (String payload : payloads) {
                if (member.replica.accepting()) {
                    member.replica.propose(payload.getBytes(StandardCharsets.US_ASCII));
                } else {
                    tell(id + " takes no proposal");
                }
            }
        });
    }

    void read(int id, long question) {
        reads.put(question, lastCommitted());
        member(id).turn(() -> member(id).replica.readIndex(question));
    }

    void change(int id, List<Integer> voters, List<Integer> observers) {
        List<ClusterMember> wanted = new ArrayList<>();
        voters.forEach(voter -> wanted.add(listedAs(voter, false)));
        observers.forEach(observer -> wanted.add(listedAs(observer, true)));
        member(id).turn(() -> {
            if (!member(id).replica.changeMembership(ClusterMembership.of(wanted))) {
                tell(id + " does not change the membership");
            }
        });
    }
}
