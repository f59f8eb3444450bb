package io.pinfold.simulator.follow;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.learner.FutureMember;
import io.pinfold.server.learner.LocalParticipant;
import io.pinfold.server.learner.OldEnsemble;
import io.pinfold.server.learner.TakeoverCallee;
import io.pinfold.server.learner.TakeoverCoordinator;
import io.pinfold.server.learner.TakeoverInvitation;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.TakeoverCaller;
import io.pinfold.server.storage.Metadata;
import io.pinfold.server.storage.Storage;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.PowerLossMode;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimMember;
import io.pinfold.testing.sim.SimOperator;
import io.pinfold.testing.sim.oracle.SimEvent;
import io.pinfold.testing.sim.oracle.Violation;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Members that take over from a simulated ZooKeeper ensemble, alone or together, and the operator who wants that. Confined to the
 * simulation and its programs, of which one runs at a time.
 */
final class SimTakeover {
    private static final long PAUSE_NANOS = 5 * SimCluster.MILLI;
    private static final long INVITATION_NANOS = 3_000 * SimCluster.MILLI;
    private static final long CONNECT_NANOS = 5_000 * SimCluster.MILLI;
    private static final int SCRIPT_MILLIS = 3_000;
    private static final String RANDOM = "script";

    /** A process that follows, and can take over. */
    private record Candidate(SimFollower process, SimMember member, LocalParticipant participant) {}

    private final SimCluster cluster;
    private final SimZooKeeper ensemble;
    private final Path directory;
    private final TreeMap<Integer, Candidate> candidates = new TreeMap<>();
    private final List<SimTakeoverCall> calls = new ArrayList<>();
    private boolean isReported;
    /** Who runs the operator's command; null if it has ended. */
    private @Nullable Candidate commanded;

    /** @param directory has one for each member, with the file that makes a takeover final */
    SimTakeover(SimCluster cluster, SimZooKeeper ensemble, Path directory) {
        this.cluster = cluster;
        this.ensemble = ensemble;
        this.directory = directory;
    }

    static Path directory(Path all, int member) {
        return all.resolve("member-" + member);
    }

    private Path directory(int member) {
        return directory(directory, member);
    }

    private List<ClusterMember> members() {
        return cluster.members().size() == 1
                ? List.of()
                : cluster.members().stream().map(SimCluster::member).toList();
    }

    FutureMember future(int member, Storage storage) {
        return new FutureMember(
                member,
                storage.identity().incarnation(),
                members(),
                storage.metadata().clusterId(),
                storage.metadata().sessionKey());
    }

    // ---- the processes ----

    /** Completes a takeover before the process of a member has its engine. */
    void prepare(int member, Storage storage) throws IOException {
        TakeoverFile file = TakeoverFile.read(directory(member));
        if (file == null) {
            return;
        }
        TakeoverFile.Founding founding = file.founding();
        if (founding != null) {
            new SimOperator(cluster).configure(member, cluster.members());
            storage.sendFrom(file.firstOwnZxid());
        }
        Metadata own = storage.metadata();
        if (founding != null && !own.clusterId().equals(founding.cluster())) {
            storage.saveMetadata(own.joined(founding.cluster(), founding.sessionKey(), true));
        }
        if (storage.lastZxid() < file.firstOwnZxid()) {
            requireFence();
            FutureMember future = future(member, storage);
            reportMembership(founding == null ? future.alone() : founding.membership());
            storage.append(List.of(future.firstOwnEntry(file)));
            storage.force();
        }
    }

    /** The checkers must not expect that the new members agree with the old ensemble on who decides. */
    private void reportMembership(byte[] payload) {
        if (isReported) {
            return;
        }
        isReported = true;
        try {
            cluster.report(new SimEvent.ClusterCreated(cluster.nowNanos(), ClusterMembership.fromPayload(payload)));
        } catch (MalformedFrameException e) {
            throw new Violation("Membership", "a membership cannot be read: " + e.getMessage());
        }
    }

    /** A process follows. */
    void follows(SimFollower process, SimMember member, LocalParticipant participant) {
        candidates.put(member.id, new Candidate(process, member, participant));
    }

    boolean holdsClients(int member) {
        Candidate candidate = candidates.get(member);
        return candidate != null && candidate.participant.holdsClients();
    }

    /** A process runs that took over. */
    void tookOver(SimFollower process, SimMember member, TakeoverFile file, Storage storage) {
        member.turn(() -> member.engine().acceptZooKeeperPasswords(file.sessions()));
        if (file.founding() != null) {
            TakeoverInvitation invitation = new TakeoverInvitation(
                    future(member.id, storage),
                    file,
                    caller(member),
                    other -> process.call(engine -> engine.membership().find(other.id()) != null
                            && !cluster.network().isLinked(member.id, other.id())));
            process.start("invitation", () -> {
                while (sleep(INVITATION_NANOS)) {
                    invitation.run();
                }
            });
        }
    }

    private static boolean sleep(long nanos) {
        try {
            SimFollower.sleep(nanos);
            return true;
        } catch (IOException e) {
            return false; // the next attempt may reach it
        }
    }

    /** The process of a member has ended. */
    void ended(int member, boolean isSeen) {
        candidates.remove(member);
        breakCalls(member, isSeen);
    }

    /** Breaks the connections of a member with others that take over, too. */
    void breakCalls(int member, boolean isSeen) {
        calls.forEach(call -> call.breakDown(member, isSeen));
        calls.clear();
    }

    private TakeoverCaller caller(SimMember member) {
        return to -> {
            SimFollower.sleep(cluster.network().delay(RANDOM));
            if (cluster.network().isCut(member.id, to.id()) || cluster.network().isCut(to.id(), member.id)) {
                SimFollower.sleep(CONNECT_NANOS);
                throw new ConnectException("connection timed out");
            }
            Candidate called = candidates.get(to.id());
            if (called == null) {
                throw new ConnectException("Connection refused");
            }
            SimTakeoverCall call = new SimTakeoverCall(cluster, member, called.member);
            calls.add(call);
            called.process.start(
                    "callee", () -> call.serve(new TakeoverCallee(called.participant, () -> restart(called.member))));
            return call;
        };
    }

    /** A server that took over with others starts again in its process. */
    private void restart(SimMember member) {
        cluster.after(0, () -> {
            if (!member.isDead()) {
                new FaultInjector(cluster).crash(member.id, PowerLossMode.NONE, true, 0);
            }
        });
    }

    // ---- the operator ----

    /**
     * An operator has a member take over, with all others if there are some, and does what the command says. The script that stops the
     * old servers takes some time.
     *
     * @param patienceMillis how long clients may wait
     */
    void begin(int member, long patienceMillis) {
        Candidate candidate = candidates.get(member);
        if (candidate == null || commanded != null && candidates.containsValue(commanded)) {
            return;
        }
        commanded = candidate;
        LocalParticipant self = candidate.participant;
        candidate.process.start("cutover", () -> {
            TakeoverCoordinator.Outcome outcome;
            try {
                TakeoverCaller caller = members().isEmpty() ? null : caller(candidate.member);
                outcome = TakeoverCoordinator.attempt(self, caller, patienceMillis, new Script());
            } catch (IOException e) {
                throw new Violation("Takeover", "the command fails: " + e.getMessage());
            }
            end(outcome, candidate);
        });
    }

    private void end(TakeoverCoordinator.Outcome outcome, Candidate candidate) {
        TakeoverFile file = outcome.file();
        if (file == null) {
            cluster.say((outcome.isUnknown() ? "nothing was done: " : "zookeeper still decides: ") + outcome.reason());
            cluster.after(SCRIPT_MILLIS * SimCluster.MILLI, () -> {
                if (!outcome.isUnknown()) {
                    ensemble.startAll();
                }
                commanded = null;
            });
            return;
        }
        requireFence();
        cluster.say("took over at 0x" + Long.toHexString(file.zxid()));
        if (file.founding() != null) {
            restart(candidate.member);
            return;
        }
        byte[] alone = candidate.participant.future().alone();
        reportMembership(alone);
        // the file stands for the first change until that is on the disk
        cluster.report(new SimEvent.EntriesDurable(cluster.nowNanos(), candidate.member.id, file.firstOwnZxid()));
        candidate.participant.lead(file);
    }

    private void requireFence() {
        if (!ensemble.isStopped()) {
            throw new Violation("Takeover", "both sides decide: the old ensemble still has a majority");
        }
    }

    /** Stops the old servers one after the other. */
    private final class Script implements TakeoverCoordinator.Operator {
        @Override
        public boolean knows(OldEnsemble old) {
            return true;
        }

        @Override
        public void stopOldServers() {
            ensemble.beginStop();
            for (int server = 1; server <= 3; server++) {
                int stopping = server;
                cluster.after(cluster.below(RANDOM, SCRIPT_MILLIS) * SimCluster.MILLI, () -> ensemble.stop(stopping));
            }
        }

        @Override
        public boolean isGone() throws IOException {
            SimFollower.sleep(PAUSE_NANOS);
            return false;
        }
    }
}
