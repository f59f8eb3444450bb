package io.pinfold.server.consensus;

import io.pinfold.server.consensus.Violation.Property;
import io.pinfold.server.engine.members.PeerAdmission;
import io.pinfold.server.rehearsal.FaultyEnsemble;
import java.time.Year;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replicas to which happens exactly what a test or a {@link Script} says. What they then ask for is told as lines of text. A {@link
 * SafetyOracle} checks every step.
 */
final class SmallCluster extends FaultyEnsemble<SmallMember> implements SmallMember.Host {
    private static final long MILLI = 1_000_000;
    private static final long FIRST_DIRECTORY = 1000;

    final SafetyOracle oracle = new SafetyOracle();
    final RuleMonitor rules = new RuleMonitor(this);
    /** The members that run the released version from their next start on. */
    final TreeSet<Integer> released = new TreeSet<>();
    /** The members whose directory is an older copy, with the last entry that was committed when it was put back. */
    final TreeMap<Integer, Long> outdated = new TreeMap<>();

    private final ReplicaVersion version;
    private final Supplier<ReplicaVersion> releasedVersion;
    private final boolean isListening;
    private final TreeMap<Integer, SmallDisk> disks = new TreeMap<>();
    /** The directory of each process that a member has had. */
    private final TreeMap<Integer, List<SmallDisk>> used = new TreeMap<>();
    /** Copies of directories. */
    private final TreeMap<Integer, SmallDisk> kept = new TreeMap<>();
    /** The directory that each member had before its present one. */
    private final TreeMap<Integer, SmallDisk> former = new TreeMap<>();
    /** The wall clocks that do not show 1970. They stand still. */
    private final TreeMap<Integer, Long> wallMillis = new TreeMap<>();
    /** The configuration files that differ from {@link #configured}. */
    private final TreeMap<Integer, ClusterMembership> files = new TreeMap<>();
    /** The configuration files that an operator has edited. They replace all others. */
    private final TreeMap<Integer, ClusterMembership> edited = new TreeMap<>();
    /** Links that a member wants to open again, and members that stop, when the present turn is over. */
    private final List<Runnable> afterTurn = new ArrayList<>();

    private List<String> told = new ArrayList<>();
    private boolean isSilent;
    /** Whether only milestones are told: leaders, and what is committed. */
    private boolean isBrief;

    private boolean hasTransportRules;
    private boolean followsFiles;
    private ClusterMembership configured = ClusterMembership.of(List.of());
    /** The members in the configuration files of those that start. */
    private ClusterMembership listed = ClusterMembership.of(List.of());

    private long recentBytes = 1 << 20;
    private long maxCounter = 1L << 30;
    private int snapshotBlocks = 2;
    private long directories = FIRST_DIRECTORY;
    private @Nullable SplittableRandom random;

    SmallCluster() {
        this(ReplicaVersion.current(), ReplicaBuilds::released, true);
    }

    /** @param isListening whether anything is told; searches save that time */
    SmallCluster(ReplicaVersion version, Supplier<ReplicaVersion> releasedVersion, boolean isListening) {
        this.version = version;
        this.releasedVersion = releasedVersion;
        this.isListening = isListening;
    }

    /** {@return a source of clusters that tell nothing, and whose members all run this version} */
    static Supplier<SmallCluster> silent(ReplicaVersion version) {
        return () -> new SmallCluster(version, () -> version, false);
    }

    /** {@return so many voters, of which the first leads} */
    static SmallCluster ledByFirst(int size) {
        SmallCluster cluster = new SmallCluster();
        cluster.configure(IntStream.rangeClosed(1, size).boxed().toList(), List.of());
        cluster.settleLedByFirst();
        return cluster;
    }

    // ---- settings ----

    void configure(List<Integer> voters, List<Integer> observers) {
        configured = membership(voters, observers);
    }

    ClusterMembership configured() {
        return configured;
    }

    void list(List<Integer> voters) {
        listed = membership(voters, List.of());
    }

    /** Members that start from now on have reconfig disabled, and compare their own files with the agreed members. */
    void followFiles() {
        followsFiles = true;
    }

    void edit(int id, ClusterMembership file) {
        edited.put(id, file);
    }

    static ClusterMembership membership(List<Integer> voters, List<Integer> observers) {
        List<ClusterMember> all = new ArrayList<>();
        voters.forEach(id -> all.add(new ClusterMember(id, 0, false, "m" + id, 1, 2, "")));
        observers.forEach(id -> all.add(new ClusterMember(id, 0, true, "m" + id, 1, 2, "")));
        return ClusterMembership.of(all);
    }

    void keepInMemory(long bytes) {
        recentBytes = bytes;
    }

    /** Without this, every timeout has its shortest length. */
    void useChance(@Nullable SplittableRandom source) {
        random = source;
    }

    void setClock(int id, int year) {
        wallMillis.put(id, Year.of(year).atDay(1).toEpochDay() * 86_400_000);
    }

    void splitSnapshotsInto(int blocks) {
        snapshotBlocks = blocks;
    }

    void countUpTo(long counter) {
        maxCounter = counter;
    }

    /** From now on, links follow the rules of the real transport, and a member that stops is a {@link Violation}. */
    void useTransportRules() {
        hasTransportRules = true;
    }

    SmallMember.Setup setup(int id, long incarnation, ClusterMembership unedited) {
        ClusterMembership file = edited.getOrDefault(id, unedited);
        ReplicaOptions options = new ReplicaOptions(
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
                () -> random == null ? 0 : random.nextLong());
        return new SmallMember.Setup(
                released.contains(id) ? releasedVersion.get() : version,
                options,
                file,
                followsFiles ? file : listed,
                followsFiles,
                wallMillis.getOrDefault(id, 0L),
                hasTransportRules ? recentBytes : Long.MAX_VALUE,
                snapshotBlocks);
    }

    // ---- the output of members ----

    @Override
    public boolean isListening() {
        return isListening;
    }

    void tell(String line) {
        tell(() -> line, false);
    }

    @Override
    public void tell(Supplier<String> line, boolean isDetail) {
        if (isListening && !isSilent && !(isDetail && isBrief)) {
            told.add(line.get());
        }
    }

    /** Tells the milestones only. */
    void briefly(Runnable events) {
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

    @Override
    public void send(SmallMember from, int to, Message message) {
        SmallMember.Link link = from.links.get(to);
        if (link != null) {
            rules.onSent(from, link, message);
            link.wire().add(new SmallMember.Arrival(from.id, link.peer(), message, rules));
        }
    }

    @Override
    public void relink(int id, int peer) {
        if (hasTransportRules) {
            afterTurn.add(() -> unlink(id, peer, false));
        }
    }

    @Override
    public void observe(SmallMember member, SafetyOracle.Event event) {
        rules.onEvent(member, event);
        oracle.observe(event, id -> used.getOrDefault(id, List.of()));
    }

    @Override
    public void stopped(SmallMember member, String reason) {
        if (!hasTransportRules) {
            return;
        }
        // A member saves an epoch only with a vote or an entry, so a restart can make it follow a deposed leader.
        long epoch = member.api.epoch();
        boolean isFalseAlarm = reason.contains("committed here") && oracle.isCommittedAfter(member.appliedZxid, epoch);
        if (!isFalseAlarm) {
            throw new Violation(Property.NO_STOP, "member " + member.id + " stops: " + reason);
        }
        afterTurn.add(() -> {
            if (!member.hasEnded) {
                crash(member.id);
                start(member.id);
            }
        });
    }

    @Override
    public void turnEnded(SmallMember member) {
        // What is before the base of a log was checked when it was committed.
        for (SmallMember leader : members.values()) {
            if (leader.ledEpoch != 0) {
                oracle.requireComplete(
                        leader.id,
                        leader.ledEpoch,
                        (zxid, chain) -> zxid < leader.log.baseZxid() || leader.log.holds(zxid, chain));
            }
        }
    }

    /** Does what the transport would do after the last turns. */
    void finishTurns() {
        while (!afterTurn.isEmpty()) {
            afterTurn.remove(0).run();
        }
    }

    long lastCommitted() {
        return oracle.lastCommitted();
    }

    /** {@return the member that takes proposals, or null; the one of the latest epoch if others do not know yet} */
    @Nullable
    SmallMember leader() {
        return members.values().stream()
                .filter(member -> member.ledEpoch != 0 && member.api.accepting())
                .max(Comparator.comparingLong(member -> member.ledEpoch))
                .orElse(null);
    }

    // ---- processes ----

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

    boolean isRunning(int id) {
        return members.containsKey(id);
    }

    /** Under the transport's rules, a member without data gets an up-to-date configuration file. Other files become outdated. */
    void start(int id) {
        ClusterMembership agreed = oracle.agreed();
        if (hasTransportRules && agreed != null && (!disks.containsKey(id) || !disks.get(id).joined)) {
            files.put(id, fileFor(id, agreed));
        }
        startWithOldFile(id);
    }

    static ClusterMembership fileFor(int id, ClusterMembership agreed) {
        TreeSet<Integer> voters = new TreeSet<>(List.of(id));
        List<Integer> observers = new ArrayList<>();
        for (ClusterMember member : agreed.members()) {
            if (agreed.isVoter(member.id())) {
                voters.add(member.id());
            } else if (member.observer()) {
                observers.add(member.id());
                voters.remove(member.id());
            }
        }
        return membership(List.copyOf(voters), observers);
    }

    /** {@return whether a member is called by the ensemble, or finds one of its members in its own file} */
    boolean meetsEnsemble(int id) {
        ClusterMembership file = files.getOrDefault(id, configured);
        return oracle.agreed().members().stream()
                .anyMatch(member -> member.id() == id || file.find(member.id()) != null);
    }

    void startWithOldFile(int id) {
        SmallDisk disk = disks.computeIfAbsent(id, fresh -> new SmallDisk(++directories));
        SmallMember member =
                new SmallMember(setup(id, disk.incarnation, files.getOrDefault(id, configured)), disk, this);
        members.put(id, member);
        rules.onStarted(id);
        used.computeIfAbsent(id, first -> new ArrayList<>()).add(disk);
        member.pass(0);
    }

    @Override
    public void crash(int id) {
        vanish(id);
        isolate(id, true);
    }

    /** Ends a process so that its peers do not notice: their links stay half open. */
    void vanish(int id) {
        rules.onFault();
        member(id).hasEnded = true;
        members.remove(id);
    }

    void propose(int id, List<String> payloads) {
        member(id).propose(payloads);
    }

    // ---- links ----

    /** {@return whether the running processes of two members are linked} */
    boolean isLinked(int a, int b) {
        SmallMember.Link link = member(a).links.get(b);
        return link != null && !link.peer().hasEnded;
    }

    @Override
    public void link(int a, int b) {
        if (!hasTransportRules || connects(member(a), member(b)) || connects(member(b), member(a))) {
            super.link(a, b);
        }
    }

    /** Makes all links that are missing. The transport also closes those to members that it does not know any more. */
    @Override
    public void linkAll() {
        List<Integer> running = running();
        for (int a : running) {
            for (int b : running) {
                if (hasTransportRules && a != b && isLinked(a, b) && !keeps(member(a), member(b))) {
                    unlink(a, b, false);
                }
            }
        }
        for (int a : running) {
            for (int b : running) {
                if (a < b && !isLinked(a, b)) {
                    link(a, b);
                }
            }
        }
    }

    @Override
    public void unlink(int a, int b, boolean closed) {
        rules.onFault();
        if (isRunning(b)) {
            super.unlink(a, b, closed);
        } else if (isRunning(a)) {
            super.unlink(b, a, closed);
        }
    }

    private boolean keeps(SmallMember member, SmallMember peer) {
        return member.membership.find(peer.id) != null || admission(member).keeps(peer.id);
    }

    private boolean connects(SmallMember caller, SmallMember callee) {
        Admission calling = admission(caller);
        if (!calling.dials(callee.id)) {
            return false;
        }
        Admission called = admission(callee);
        PeerAdmission.Result answer = called.answer(calling);
        if (answer.isUnknownCaller()) {
            callee.onUnknownCaller(caller.id, caller.hello());
        }
        if (answer instanceof PeerAdmission.Refused refused && refused.isPeerUnlisted()) {
            caller.onRefused(callee.id);
        }
        return calling.connects(called);
    }

    private Admission admission(SmallMember member) {
        return new Admission(
                member.view(),
                member.links.values().stream().map(link -> link.peer().view()).toList());
    }

    // ---- directories ----

    /** {@return the members that were ever started} */
    List<Integer> installed() {
        return List.copyOf(used.keySet());
    }

    @Nullable
    SmallDisk disk(int id) {
        return disks.get(id);
    }

    /** {@return whether a directory is one of those with which the configured members began} */
    boolean isFirstDirectory(SmallDisk disk) {
        return disk.incarnation <= FIRST_DIRECTORY + configured.members().size();
    }

    /** {@return the number of the last directory that was made} */
    long lastDirectory() {
        return directories;
    }

    void wipe(int id) {
        former.put(id, disks.put(id, new SmallDisk(++directories)));
        outdated.remove(id);
    }

    @Nullable
    SmallDisk formerDirectory(int id) {
        return former.get(id);
    }

    /** Gives a member the directory back that it had before its last {@link #wipe}. */
    void remount(int id) {
        disks.put(id, former.remove(id));
        outdated.put(id, lastCommitted());
    }

    /** Copies a directory, as after a power failure at this moment. */
    void keep(int id) {
        kept.put(id, disks.get(id).copy());
    }

    @Nullable
    SmallDisk keptCopy(int id) {
        return kept.get(id);
    }

    /** Puts the copy back in place. Its original would be an older copy from now on, so it cannot be remounted. */
    void putBack(int id) {
        former.values().removeIf(disk -> disk.incarnation == kept.get(id).incarnation);
        disks.put(id, kept.get(id).copy());
        outdated.put(id, lastCommitted());
    }

    void damage(int id, int readable) {
        SmallDisk disk = disks.get(id);
        disk.damageAfter(Math.min(readable, disk.log.size()));
    }

    // ---- disks and clocks ----

    /** Lets a disk do the next thing that it was asked for. */
    void workOnce(int id) {
        SmallMember member = member(id);
        SmallMember.DiskJob job = member.diskWork.peek();
        if (job == null) {
            tell(id + "'s disk has nothing to do");
        } else {
            tell(() -> id + "'s disk is done with: " + job.describe(), false);
            member.workOnce();
        }
    }

    @Override
    public boolean step() {
        boolean any = super.step();
        finishTurns();
        return any;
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
}
