package io.pinfold.simulator.liveness;

import static io.pinfold.simulator.liveness.Stage.SECOND;
import static io.pinfold.simulator.liveness.Stage.SETUP;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.testing.sim.SimClientEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The holder of a lock that crashes or gives up its session, and the checks that this lock is freed. Confined to one thread. */
final class Sessions {
    private static final Duration TIMEOUT = Clients.DEFAULT_SESSION;

    private final Stage stage;
    private final SimClientEnvironment process;
    private @Nullable Holder holder;

    private record Holder(DistributedLock lock, Lease lease, long session) {}

    Sessions(Stage stage) {
        this.stage = stage;
        this.process = stage.clients.newProcess();
    }

    void startHolder(List<Integer> members) {
        PinfoldClient client = stage.clients.connect(members, TIMEOUT, process);
        DistributedLock lock = DistributedLock.at(client, "/held");
        CompletableFuture<Lease> lease = lock.acquireAsync();
        stage.await("ClientConnects", "grant another lease", SETUP, lease::isDone);
        holder = new Holder(lock, lease.join(), client.session().id());
    }

    void killHolder() {
        process.kill();
    }

    /** @param period the time between the faults that go on, each of which may cause an election; 0 if there are none */
    void requireEndOfHolder(long period) {
        long session = Objects.requireNonNull(holder).session;
        long untilBackoff = period * stage.limits.electionsUntilBackoff();
        // A new leader restarts the timeout when the last live client is back. Its pauses do not count, and take up to
        // 60 % of the time.
        long timeout = TIMEOUT.toNanos() * (stage.isPausing ? 4 : 2);
        stage.await(
                "DeadSessionEnds",
                "end the session of a crashed client",
                untilBackoff + timeout + stage.limits.recovery(),
                () -> !stage.cluster.view().hasSession(session));
    }

    /** Stops all members until the holder has given up its session, and requires it to get its lock again. */
    void surviveOutage() {
        Holder former = Objects.requireNonNull(holder);
        long outage = (41 + stage.cluster.below("outage", 20)) * SECOND;
        long begun = stage.cluster.nowNanos();
        stage.isStable = false;
        stage.cluster.members().forEach(stage.faults::kill);
        if (stage.cluster.below("outage", 2) == 0) {
            process.holdUp(outage);
        }
        long[] lostNanos = {Long.MAX_VALUE};
        var _ = former.lease.lost().thenRun(() -> lostNanos[0] = stage.cluster.nowNanos());
        stage.pass(outage);
        stage.cluster.members().forEach(stage.faults::start);
        stage.await("LeaderElected", "elect a leader", 2 * stage.limits.election(), stage::isServed);
        former.lease.close();
        CompletableFuture<Lease> again = former.lock.acquireAsync();
        long earliest = lostNanos[0] + TIMEOUT.toNanos() / 2;
        long due = Math.max(earliest, begun + TIMEOUT.toNanos() * 3 / 2);
        long limit = Math.max(0, due - stage.cluster.nowNanos()) + 3 * stage.limits.connect();
        stage.await("OwnSessionClosed", "let the holder past its former session", limit, again::isDone);
        stage.require("OwnSessionClosed", stage.cluster.nowNanos() >= earliest, "the former session ended too early");
        stage.settle();
    }
}
