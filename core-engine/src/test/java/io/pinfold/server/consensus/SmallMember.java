package io.pinfold.server.consensus;

import io.pinfold.server.rehearsal.InMemoryEnsemble;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One process with a replica: what it asks for is told at once, and done when the script says so. It records its inputs, because the
 * only way to copy a replica is to give them to a new one.
 */
final class SmallMember implements ReplicaEffects, InMemoryEnsemble.Member<SmallMember> {
    /** Receives the output of a member. */
    interface Host {
        /** {@return whether anybody reads what is told} */
        boolean isListening();

        /** @param isDetail whether the line is left out when much happens at once */
        void tell(Supplier<String> line, boolean isDetail);

        void send(SmallMember from, int to, Message message);

        void relink(int id, int peer);

        void observe(SmallMember member, SafetyOracle.Event event);

        void stopped(SmallMember member, String reason);

        void turnEnded(SmallMember member);
    }

    /**
     * What a process starts with, besides its disk.
     *
     * @param file the members that it knows while its log names none
     * @param listed the members that its replica compares with the agreed ones
     * @param followsFiles whether it has reconfig disabled, and is of a version whose file can then remove and move members
     * @param recoveredBytes the payloads of the log that stay in memory at the start
     */
    record Setup(
            ReplicaVersion version,
            ReplicaOptions options,
            ClusterMembership file,
            ClusterMembership listed,
            boolean followsFiles,
            long wallMillis,
            long recoveredBytes,
            int snapshotBlocks) {}

    /** The sending end of a connection to one process of a peer. */
    record Link(SmallMember peer, Queue<Runnable> wire) {}

    /** A message on a wire. */
    record Arrival(int from, SmallMember to, Message message, RuleMonitor rules) implements Runnable {
        @Override
        public void run() {
            if (!to.hasEnded) {
                rules.onReceived(from, to, message);
                to.receive(from, message);
            }
        }
    }

    /** Stands in for {@link ReplicaEffects#probeAddress}. */
    interface Prober {
        boolean probe(int voter, int member, Consumer<ProbeResult> onResult);
    }

    record DiskJob(DiskCommand command, @Nullable String label) {
        String describe() {
            return label == null ? Told.command(command) : label;
        }
    }

    final int id;
    final Setup setup;
    final SmallDisk disk;
    /** By peer. The fingerprint leaves them out, because the replica's state names the snapshots that it is sending. */
    private final Map<Integer, SmallDisk.OpenSnapshot> openSnapshots = new TreeMap<>();

    final ReplicaApi api;
    final ReplicaApi.Log log;
    /** What the disk was asked for and has not done. */
    final ArrayDeque<DiskJob> diskWork = new ArrayDeque<>();

    final TreeMap<Integer, Link> links = new TreeMap<>();
    /** This member's clock. */
    long now;
    /** What this member has measured for each member's disk. It has no effect on how long the disks take. */
    IntToLongFunction measuredFsyncNanos = member -> 0;
    /** What this member has measured for every link. It does not delay any message. */
    long measuredRoundTripNanos;
    /** The last entry that was handed over as committed. */
    long appliedZxid;
    /** The latest membership in the log. */
    ClusterMembership membership;
    /** The epoch that this member leads; 0 if it does not lead. */
    long ledEpoch;
    /** Whether this leader works on a requested change of the membership. */
    boolean isChangeRequested;

    Prober prober = (voter, member, onResult) -> false;
    boolean hasEnded;
    Host host;

    private final Object replica;
    private final SmallDisk diskAtStart;
    private final List<Consumer<SmallMember>> inputs = new ArrayList<>();

    private ClusterMembership applied;
    private long electedZxid;
    /** Whether entries that were committed earlier are being read from the disk. */
    private boolean isApplyingLate;

    private String shown;
    private boolean rotten;

    SmallMember(Setup setup, SmallDisk disk, Host host) {
        this.id = setup.options.memberId();
        this.setup = setup;
        this.disk = disk;
        this.diskAtStart = disk.copy();
        this.host = host;
        this.appliedZxid = disk.snapshotZxid;
        this.applied = disk.snapshotMembership == null ? setup.file : disk.snapshotMembership;
        ReplicaVersion.Instance instance = setup.version.start(setup, this, disk, applied);
        this.replica = instance.replica();
        this.api = instance.api();
        if (setup.followsFiles) {
            api.followFiles();
        }
        this.log = instance.log();
        this.membership = api.membership();
        this.shown = host.isListening() ? Told.role(api) : "";
    }

    /** {@return a process in the same state, without links} The host also gets all earlier output. */
    SmallMember copy(Host other) {
        SmallMember copy = new SmallMember(setup, diskAtStart.copy(), other);
        inputs.forEach(copy::input);
        return copy;
    }

    /** {@return a hash of everything that determines the future of this process} */
    long fingerprint() {
        return Fingerprint.at(now, id, replica, disk, diskWork, setup.file, applied, rotten, isChangeRequested);
    }

    /** {@return the replica, which must be of the current version} */
    Replica replica() {
        return (Replica) replica;
    }

    MemberView view() {
        return new MemberView(id, hello(), setup.file, membership, api.leader(), api.lastZxid());
    }

    /** {@return the chain values of the base of the log and of its entries} */
    List<Long> chains() {
        List<Long> chains = new ArrayList<>(List.of(log.chainAt(log.baseZxid())));
        log.inMemory().forEach(entry -> chains.add(log.chainAt(entry.zxid())));
        return chains;
    }

    // ---- inputs ----

    private void input(Consumer<SmallMember> input) {
        inputs.add(input);
        input.accept(this);
    }

    private void step(Consumer<SmallMember> step) {
        input(member -> member.turn(() -> step.accept(member)));
    }

    /** Gives one input its turn. A {@link #copy} lacks the inputs of tests that call this directly. */
    void turn(Runnable input) {
        api.advance(now, setup.wallMillis);
        input.run();
        api.endOfTurn();
        leadershipChanged();
        isChangeRequested = isChangeRequested && api.membershipOutcome() == MembershipChange.UNDER_WAY;
        if (ledEpoch != 0 && api.lastZxid() - electedZxid > setup.options.maxCounter()) {
            throw new Violation(
                    Violation.Property.COUNTER_LIMIT, "member " + id + " goes on leading epoch " + ledEpoch);
        }
        host.turnEnded(this);
    }

    @Override
    public PeerHello hello() {
        return api.hello();
    }

    @Override
    public void onPeerUp(SmallMember peer, PeerHello hello, Queue<Runnable> wire) {
        links.put(peer.id, new Link(peer, wire));
        int peerId = peer.id;
        onPeerUp(peerId, hello);
    }

    void onPeerUp(int peer, PeerHello hello) {
        step(member -> member.api.onPeerUp(peer, hello));
    }

    @Override
    public void onPeerDown(int peer, boolean closed) {
        if (links.remove(peer) != null) {
            lose(peer, closed);
        }
    }

    void lose(int peer, boolean closed) {
        step(member -> member.api.onPeerDown(peer, closed));
    }

    void onUnknownCaller(int peer, PeerHello hello) {
        step(member -> member.api.onUnknownCaller(peer, hello));
    }

    void onRefused(int peer) {
        step(member -> member.api.onRefused(peer));
    }

    void receive(int from, Message message) {
        step(member -> {
            if (member.api.isPlausible(message)) {
                member.api.onMessage(from, message);
            }
        });
    }

    @Override
    public boolean work() {
        int pieces = diskWork.size();
        for (int i = 0; i < pieces; i++) {
            workOnce();
        }
        return pieces > 0;
    }

    void workOnce() {
        step(member -> member.process(member.diskWork.remove().command));
    }

    @Override
    public void pass(long millis) {
        input(member -> {
            member.now += millis * 1_000_000;
            member.turn(() -> {});
        });
    }

    /** Lets all timers expire. A follower with a link to its leader, and a leader without a quorum, act on the second expiry. */
    void timeOut() {
        pass(Fingerprint.HORIZON_MILLIS);
        if (api.leader() != 0) {
            pass(Fingerprint.HORIZON_MILLIS);
        }
    }

    void propose(List<String> payloads) {
        step(member -> {
            for (String payload : payloads) {
                if (member.api.accepting()) {
                    member.api.propose(bytes(payload));
                } else {
                    member.tell(() -> "takes no proposal");
                }
            }
        });
    }

    /** A payload such as {@code a*300} is padded with spaces to that size. */
    private static byte[] bytes(String payload) {
        int star = payload.indexOf('*');
        int size = star < 0 ? payload.length() : Integer.parseInt(payload.substring(star + 1));
        return (payload + " ".repeat(size - payload.length())).getBytes(StandardCharsets.US_ASCII);
    }

    void read(long token) {
        host.observe(this, new SafetyOracle.ReadRequested(token));
        step(member -> member.api.readIndex(token));
    }

    void transfer() {
        step(member -> member.api.transferLeadership());
    }

    void change(ClusterMembership target) {
        step(member -> {
            if (member.api.changeMembership(target)) {
                member.isChangeRequested = true;
            } else {
                member.tell(() -> "does not change the membership");
            }
        });
    }

    /** The next block of a snapshot that is asked for can not be read. */
    void rot() {
        input(member -> member.rotten = true);
    }

    boolean canCompact() {
        return api.commitZxid() <= api.durableZxid() && api.commitZxid() > disk.snapshotZxid;
    }

    /** Drops the log up to what is committed, unless a majority is ahead of this disk. */
    void compact() {
        if (canCompact()) {
            input(member -> member.disk.compact(member.api.commitZxid(), member.applied));
        }
    }

    // ---- the disk ----

    private void process(DiskCommand command) {
        if (command instanceof DiskCommand.JoinCluster join) {
            if (disk.joined) {
                host.observe(this, new SafetyOracle.Admitted());
            }
            disk.join(join.clusterId(), join.admitted());
            api.onAdopted(join.clusterId(), join.admitted());
            return;
        }
        if (command instanceof DiskCommand.ReadSnapshot read) {
            readSnapshot(read);
            return;
        }
        DiskResult result = disk.process(command);
        if (result != null) {
            isApplyingLate = result instanceof DiskResult.LogRead;
            api.onDisk(result);
            isApplyingLate = false;
        }
        if (command instanceof DiskCommand.StoreSnapshot stored && stored.last()) {
            install(stored.zxid(), stored.chain(), SmallDisk.membership(stored.block()));
        }
    }

    private void readSnapshot(DiskCommand.ReadSnapshot read) {
        if (rotten) {
            rotten = false;
            api.onDisk(new DiskResult.SnapshotGone(read.peer()));
        } else {
            if (read.index() == 0) {
                openSnapshots.put(read.peer(), disk.openSnapshot());
            }
            openSnapshots.get(read.peer()).read(read, setup.snapshotBlocks).forEach(api::onDisk);
        }
    }

    private void install(long zxid, long chain, ClusterMembership installed) {
        applied = installed;
        appliedZxid = zxid;
        disk.log.clear();
        disk.snapshotZxid = zxid;
        disk.snapshotChain = chain;
        disk.snapshotMembership = installed;
        tell(() -> "is at snapshot " + Told.zxid(zxid) + " now");
        api.onSnapshotInstalled(zxid, chain, installed);
    }

    // ---- effects ----

    private void tell(Supplier<String> what) {
        host.tell(() -> id + " " + what.get(), false);
    }

    private void tellDetail(Supplier<String> what) {
        host.tell(() -> id + " " + what.get(), true);
    }

    @Override
    public void send(int peer, Message message) {
        tellDetail(() -> "to " + peer + ": " + Told.message(message));
        host.send(this, peer, message);
    }

    @Override
    public void disk(DiskCommand command) {
        if (command instanceof DiskCommand.CloseSnapshot close) {
            tellDetail(() -> "to its disk: no more of the snapshot for " + close.peer());
            return;
        }
        if (command instanceof DiskCommand.Append || command instanceof DiskCommand.SaveVote) {
            tellDetail(() -> "to its disk: " + Told.command(command));
        } else {
            tell(() -> "to its disk: " + Told.command(command));
        }
        diskWork.add(new DiskJob(command, null));
    }

    @Override
    public void joinCluster(int from, UUID joined, boolean admitted) {
        String whose =
                (admitted ? "found the cluster of member " : "join the cluster of member ") + (from == 0 ? id : from);
        String what = disk.joined ? "note that it was admitted" : whose;
        tell(() -> "to its disk: " + what);

        diskWork.add(new DiskJob(new DiskCommand.JoinCluster(joined, new byte[0], admitted), what));
    }

    @Override
    public void relink(int peer) {
        tell(() -> "wants a new link with " + peer);
        host.relink(id, peer);
    }

    @Override
    public void committed(LogEntry entry) {
        tell(() -> "commits " + Told.entry(entry));
        long chain = log.chainAt(entry.zxid());
        ClusterMembership deciding = ledEpoch == 0 || isApplyingLate ? null : membership;
        host.observe(this, new SafetyOracle.Committed(id, api.epoch(), appliedZxid, entry, chain, deciding));
        appliedZxid = entry.zxid();
        if (ClusterMembership.isMembership(entry.payload())) {
            applied = SmallDisk.membership(entry.payload());
        }
    }

    @Override
    public void leadershipChanged() {
        long epoch = api.role() == Role.LEADER ? api.epoch() : 0;
        if (epoch != 0 && epoch != ledEpoch) {
            electedZxid = api.lastZxid();
            host.observe(this, new SafetyOracle.Elected(epoch, id, disk.incarnation));
        }
        ledEpoch = epoch;
        String role = host.isListening() ? Told.role(api) : shown;
        if (!role.equals(shown)) {
            shown = role;
            tell(() -> role);
        }
    }

    @Override
    public void membershipChanged(ClusterMembership latest) {
        tellDetail(() -> "works with " + Told.membership(latest));
        if (api.role() == Role.LEADER && !latest.equals(membership)) {
            host.observe(this, new SafetyOracle.Proposed(api.lastZxid(), latest));
        }
        membership = latest;
    }

    @Override
    public void readIndexConfirmed(long token) {
        tell(() -> "led after question " + token);
        host.observe(this, new SafetyOracle.ReadConfirmed(id, token, appliedZxid));
    }

    @Override
    public void readIndexLost(long token) {
        tell(() -> "does not know whether it led after question " + token);
    }

    @Override
    public long roundTripNanos(int peer) {
        return measuredRoundTripNanos;
    }

    @Override
    public long idleRoundTripNanos(int peer) {
        return 0;
    }

    @Override
    public long fsyncNanos(int member) {
        return measuredFsyncNanos.applyAsLong(member);
    }

    @Override
    public boolean hasRoom(int peer) {
        return true;
    }

    @Override
    public boolean mayApply() {
        return true;
    }

    @Override
    public boolean probeAddress(int voter, int member, Consumer<ProbeResult> onResult) {
        return prober.probe(voter, member, onResult);
    }

    @Override
    public void notice(ClusterWarning kind, String what) {
        tell(() -> "notes: " + what);
    }

    @Override
    public void broken(String what) {
        tell(() -> "stops: " + what);
        host.stopped(this, what);
    }
}
