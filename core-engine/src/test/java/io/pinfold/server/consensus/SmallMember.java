package io.pinfold.server.consensus;

import io.pinfold.server.rehearsal.InMemoryEnsemble;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One replica of a {@link SmallCluster}: what it asks for is told at once, and done when the script says so. */
final class SmallMember implements ReplicaEffects, InMemoryEnsemble.Member<SmallMember> {
    record DiskJob(Supplier<String> what, Runnable done) {}

    final int id;
    final SmallDisk disk;
    final Replica replica;
    /** What the disk was asked for and has not done. */
    final ArrayDeque<DiskJob> diskWork = new ArrayDeque<>();
    /** This member's clock. */
    long now;

    private final SmallCluster cluster;
    private final TreeMap<Integer, Consumer<Message>> links = new TreeMap<>();
    /** The last entry that was handed over as committed. */
    long appliedZxid;

    private ClusterMembership membership;
    private String shown = "";
    private boolean rotten;

    SmallMember(int id, SmallDisk disk, SmallCluster cluster) {
        this.id = id;
        this.disk = disk;
        this.cluster = cluster;
        this.appliedZxid = disk.snapshotZxid;
        this.membership = disk.snapshotMembership == null ? cluster.configured() : disk.snapshotMembership;
        RecoveredReplica recovered = new RecoveredReplica(
                disk.adoptedCluster,
                disk.joined,
                disk.admitted,
                disk.vote,
                membership,
                disk.snapshotMembership != null,
                new ReplicatedLog(disk.snapshotZxid, disk.snapshotChain),
                disk.durableOnce,
                cluster.listed(),
                false);
        disk.log.forEach(entry -> recovered.log().recover(entry, Long.MAX_VALUE));
        this.replica = new Replica(cluster.options(id, disk.incarnation), this, recovered, 0);
        this.shown = Told.role(replica);
    }

    /** Gives one input its turn. */
    void turn(Runnable input) {
        replica.advance(now, 0);
        input.run();
        replica.endOfTurn();
        leadershipChanged();
        cluster.onTurn(this);
    }

    @Override
    public PeerHello hello() {
        return replica.hello();
    }

    @Override
    public void onPeerUp(SmallMember peer, PeerHello hello, Queue<Runnable> wire) {
        links.put(peer.id, message -> wire.add(() -> peer.turn(() -> peer.replica.onMessage(id, message))));
        turn(() -> replica.onPeerUp(peer.id, hello));
    }

    @Override
    public void onPeerDown(int peer, boolean closed) {
        links.remove(peer);
        turn(() -> replica.onPeerDown(peer, closed));
    }

    @Override
    public boolean work() {
        int pieces = diskWork.size();
        for (int i = 0; i < pieces; i++) {
            turn(diskWork.remove().done());
        }
        return pieces > 0;
    }

    @Override
    public void pass(long millis) {
        now += millis * 1_000_000;
        turn(() -> {});
    }

    private void tell(String what) {
        cluster.tell(id + " " + what);
    }

    private void tellDetail(Supplier<String> what) {
        cluster.tellDetail(() -> id + " " + what.get());
    }

    @Override
    public void send(int peer, Message message) {
        tellDetail(() -> "to " + peer + ": " + Told.message(message));
        links.getOrDefault(peer, lost -> {}).accept(message);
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
            tell("to its disk: " + Told.command(command));
        }
        diskWork.add(new DiskJob(() -> Told.command(command), () -> process(command)));
    }

    private void process(DiskCommand command) {
        DiskResult result = disk.process(command);
        if (rotten && result instanceof DiskResult.SnapshotRead read) {
            rotten = false;
            result = new DiskResult.SnapshotGone(read.peer());
        }
        if (result != null) {
            replica.onDisk(result);
        }
        if (command instanceof DiskCommand.StoreSnapshot stored && stored.last()) {
            install(stored.zxid(), stored.chain(), stored.block());
        }
    }

    @Override
    public void joinCluster(int from, UUID joined, boolean admitted) {
        String whose =
                (admitted ? "found the cluster of member " : "join the cluster of member ") + (from == 0 ? id : from);
        String what = disk.joined ? "note that it was admitted" : whose;
        tell("to its disk: " + what);
        diskWork.add(new DiskJob(() -> what, () -> {
            disk.join(joined, admitted);
            replica.onAdopted(joined, admitted);
        }));
    }

    @Override
    public void relink(int peer) {
        tell("wants a new link with " + peer);
    }

    private static ClusterMembership membership(byte[] payload) {
        try {
            return ClusterMembership.fromPayload(payload);
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    /** The next block of a snapshot that is asked for can not be read. */
    void rot() {
        rotten = true;
    }

    private void install(long zxid, long chain, byte[] block) {
        membership = membership(block);
        disk.log.clear();
        appliedZxid = zxid;
        disk.snapshotZxid = zxid;
        disk.snapshotChain = chain;
        disk.snapshotMembership = membership;
        tell("is at snapshot " + Told.zxid(zxid) + " now");
        replica.onSnapshotInstalled(zxid, chain, membership);
    }

    /** Drops the log up to what is committed, unless a majority is ahead of this disk. */
    void compact() {
        if (replica.commitZxid() <= replica.durableZxid() && replica.commitZxid() > disk.snapshotZxid) {
            disk.compact(replica.commitZxid(), membership);
        }
    }

    @Override
    public void committed(LogEntry entry) {
        tell("commits " + Told.entry(entry));
        appliedZxid = entry.zxid();
        if (ClusterMembership.isMembership(entry.payload())) {
            membership = membership(entry.payload());
        }
        cluster.onCommitted(id, entry, replica.commitPoint().chain());
    }

    @Override
    public void leadershipChanged() {
        String role = Told.role(replica);
        if (!role.equals(shown)) {
            shown = role;
            tell(role);
        }
    }

    @Override
    public void membershipChanged(ClusterMembership now) {
        tellDetail(() -> "works with " + Told.membership(now));
    }

    @Override
    public void readIndexConfirmed(long token) {
        tell("led after question " + token);
        cluster.onReadConfirmed(this, token);
    }

    @Override
    public void readIndexLost(long token) {
        tell("does not know whether it led after question " + token);
    }

    @Override
    public void notice(ClusterWarning kind, String what) {
        tell("notes: " + what);
    }

    @Override
    public void broken(String what) {
        tell("stops: " + what);
    }
}
