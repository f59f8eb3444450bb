package io.pinfold.simulator.follow;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.learner.OldEnsemble;
import io.pinfold.server.learner.ZooKeeperFollower;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.migration.TreeDigest;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.Metadata;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.tree.DataTree;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FollowedEnsemble;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimMember;
import io.pinfold.testing.sim.oracle.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/**
 * A simulated Apache ZooKeeper ensemble, and members that follow it and serve clients, each with the real follower, engine and
 * storage. Confined to the simulation thread.
 */
public final class FollowedCluster implements FollowedEnsemble, AutoCloseable {
    private static final long MOST_WAITING_BYTES = 1 << 20;

    private final SimCluster cluster;
    private final SimZooKeeper ensemble;
    private final Programs programs;
    private final TreeMap<Integer, SimFollower> processes = new TreeMap<>();
    private final TreeMap<Integer, ZooKeeperFollower> followers = new TreeMap<>();
    private final SimTakeover takeover;
    /** Has one for each member, with the file that makes a takeover final. */
    private final Path directory;

    /**
     * Creates an ensemble, and members that begin to follow it at once.
     *
     * @param seed determines all randomness
     * @param setup the members
     * @param bug the planted bug of the members
     * @param ensembleBug the planted bug of the ensemble
     */
    public FollowedCluster(long seed, EnsembleSetup setup, PlantedBug bug, ZooKeeperBug ensembleBug) {
        try {
            directory = Files.createTempDirectory("pinfold-sim");
            for (int member = 1; member <= setup.members(); member++) {
                Files.createDirectory(SimTakeover.directory(directory, member));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster = new SimCluster(seed, setup, bug, this);
        programs = new Programs(cluster);
        ensemble = new SimZooKeeper(cluster, ensembleBug, this::tookOver);
        takeover = new SimTakeover(cluster, ensemble, directory);
        cluster.startAll();
    }

    /** {@return the members and their clients} */
    public SimCluster cluster() {
        return cluster;
    }

    /** {@return the ensemble that they follow} */
    public SimZooKeeper ensemble() {
        return ensemble;
    }

    // ---- what the members see of it ----

    @Override
    public ClusterMembership membership(int member) {
        return ClusterMembership.of(List.of(
                new ClusterMember(SimZooKeeper.ID, ZooKeeperFollower.LEADER_INCARNATION, false, "", 0, 0, ""),
                new ClusterMember(member, 0, true, "", 0, 0, "")));
    }

    @Override
    public boolean decidesFor(int member) {
        return !tookOver(member);
    }

    @Override
    public long digest(DataTree tree) {
        return TreeDigest.of(tree);
    }

    @Override
    public void copied(long zxid) {
        ensemble.reportSeen(zxid);
    }

    @Override
    public void prepare(int member, Storage storage) throws IOException {
        Metadata own = storage.metadata();
        if (!own.joined()) {
            storage.saveMetadata(own.joined(own.clusterId(), own.sessionKey(), false));
        }
        takeover.prepare(member, storage);
    }

    @Override
    public void started(SimMember member, EngineStart start, Storage storage) throws IOException {
        Path own = SimTakeover.directory(directory, member.id);
        TakeoverFile file = TakeoverFile.read(own);
        SimFollower process = new SimFollower(cluster, programs, ensemble, member);
        processes.put(member.id, process);
        if (file != null) {
            takeover.tookOver(process, member, file, storage);
            return;
        }
        ZooKeeperFollower follower = new ZooKeeperFollower(
                process,
                start,
                member.id,
                SimZooKeeper.ID,
                membership(member.id).toPayload(),
                null,
                MOST_WAITING_BYTES,
                true,
                () -> OldEnsemble.of(SimZooKeeper.configuration()));
        followers.put(member.id, follower);
        follower.start();
        takeover.follows(
                process, member, follower.participant(process.tree(), own, takeover.future(member.id, storage)));
    }

    @Override
    public void ended(int member, boolean isSeen) {
        SimFollower process = processes.remove(member);
        followers.remove(member);
        takeover.ended(member, isSeen);
        if (process != null) {
            process.sockets().forEach(socket -> socket.breakDown(false, isSeen));
        }
    }

    // ---- takeover ----

    /** {@return whether members took over from the ensemble} */
    public boolean tookOver() {
        return cluster.members().stream().anyMatch(this::tookOver);
    }

    /** {@return whether all members let the requests of their clients wait for a takeover} */
    public boolean isHeld() {
        return cluster.members().stream().allMatch(takeover::holdsClients);
    }

    boolean tookOver(int member) {
        return TakeoverFile.exists(SimTakeover.directory(directory, member));
    }

    /**
     * An operator has a member take over, with all others if there are some. Nothing happens if it does not run, or if the operator's last
     * command has not ended.
     *
     * @param member where the operator runs the command
     * @param patienceMillis how long clients may wait
     */
    public void takeOver(int member, long patienceMillis) {
        takeover.begin(member, patienceMillis);
    }

    // ---- faults ----

    /** Breaks the connections between a member and the ensemble; either side may notice only later. */
    public void breakLinks(int member, boolean isSeenByMember, boolean isSeenByLeader) {
        SimFollower process = processes.get(member);
        if (process != null) {
            process.sockets().forEach(socket -> socket.breakDown(isSeenByMember, isSeenByLeader));
        }
        takeover.breakCalls(member, isSeenByMember);
    }

    /** Nothing passes between a member and the ensemble for some time. */
    public void stallLinks(int member, long nanos) {
        SimFollower process = processes.get(member);
        if (process != null) {
            process.sockets().forEach(socket -> socket.stall(nanos));
        }
    }

    // ---- checks ----

    /**
     * Runs the simulation up to a time.
     *
     * @param untilNanos the time
     */
    public void run(long untilNanos) {
        programs.runUntil(untilNanos);
        followers.forEach((member, follower) -> {
            if (follower.differences() > 0) {
                throw new Violation("Copy", "member " + member + " takes its copy for different");
            }
        });
    }

    /** {@return what prevents a member from being up to date, as text; empty if nothing does} */
    public String behind(int member) {
        if (tookOver(member)) {
            return cluster.view().isServing(member) ? "" : "member " + member + " does not serve since it took over";
        }
        ZooKeeperFollower follower = followers.get(member);
        if (follower == null) {
            return "member " + member + " does not run";
        }
        long applied = cluster.view().applied().get(member - 1);
        return applied >= ensemble.committedZxid() && follower.status().contains("\"obstacle\":\"\"")
                ? ""
                : "member " + member + " is at 0x" + Long.toHexString(applied) + ", the ensemble at 0x"
                        + Long.toHexString(ensemble.committedZxid()) + ": " + follower.status();
    }

    /** Ends the threads of the simulation. */
    @Override
    public void close() {
        programs.end();
        try {
            for (int member : cluster.members()) {
                Path own = SimTakeover.directory(directory, member);
                for (String name : new FileDisk(own).list()) {
                    Files.delete(own.resolve(name));
                }
                Files.delete(own);
            }
            Files.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
