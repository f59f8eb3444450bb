package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.LeaseSequences.PATH;
import static io.pinfold.simulator.breaks.LeaseSequences.modes;
import static io.pinfold.simulator.breaks.LeaseSequences.readWrite;
import static io.pinfold.simulator.breaks.LeaseSequences.semaphore;
import static io.pinfold.simulator.breaks.Trials.LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseLost;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.WriteLease;
import io.pinfold.simulator.breaks.Cancellation.Script;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** What cancelling does to the calls of locks, job guards and elections. */
final class LeaseCancellations {
    private LeaseCancellations() {}

    static void addTo(Map<String, Script> rows) {
        LeaseSequences.LOCKS.forEach((name, kind) -> {
            Function<PinfoldClient, Acquirable<? extends AutoCloseable>> rival = switch (name) {
                case "read lock" -> client -> readWrite(client).write();
                case "semaphore" -> client -> semaphore(client).permits(2);
                default -> kind;
            };
            rows.put(
                    "Acquirable.acquireAsync of a " + name,
                    run -> acquisition(run, kind.apply(run.client), rival.apply(run.other), Acquirable::acquireAsync));
            rows.put(
                    "Acquirable.tryAcquireAsync of a " + name,
                    run -> acquisition(
                            run, kind.apply(run.client), rival.apply(run.other), lock -> lock.tryAcquireAsync(LONG)));
            rows.put(
                    "Acquirable.withLockAsync of a " + name,
                    run -> work(run, kind.apply(run.client), rival.apply(run.other)));
        });
        rows.put("WriteLease.downgradeAsync", LeaseCancellations::downgrade);
        rows.put("Lease.lost", LeaseCancellations::loss);
        rows.put("JobGuard.tryBeginAsync", run -> job(run, builder -> builder));
        rows.put("JobGuard.tryBeginAsync at most once", run -> job(run, JobGuard.Builder::atMostOnce));
        rows.put("LeaderElection.campaignAsync", run -> campaign(run, LeaderElection::campaignAsync));
        rows.put("LeaderElection.tryCampaignAsync", run -> campaign(run, election -> election.tryCampaignAsync(LONG)));
        rows.put("LeaderElection.runAsync", LeaseCancellations::leading);
        rows.put("Leadership.transferToAsync", LeaseCancellations::transfer);
    }

    private static void acquisition(
            Cancellation run,
            Acquirable<? extends AutoCloseable> lock,
            Acquirable<? extends AutoCloseable> rival,
            Function<Acquirable<?>, CompletableFuture<?>> method)
            throws Exception {
        run.endsTheWait(() -> method.apply(lock), rival.acquire()::close);
        assertTrue(lock.tryAcquire(LONG).isPresent(), "The same object cannot acquire the lock afterwards");
    }

    /** Work that has started keeps the lock until it has stopped. */
    private static void work(
            Cancellation run, Acquirable<? extends AutoCloseable> lock, Acquirable<? extends AutoCloseable> rival)
            throws Exception {
        AutoCloseable blocker = rival.acquire();
        AtomicBoolean hasStarted = new AtomicBoolean();
        CompletableFuture<String> stopped = new CompletableFuture<>();
        run.withdraws(
                () -> lock.withLockAsync(lease -> {
                    hasStarted.set(true);
                    return stopped.copy();
                }),
                () -> {
                    boolean wasWaiting = run.isCancelled();
                    blocker.close();
                    run.pause();
                    assertFalse(wasWaiting && hasStarted.get(), "The work of a withdrawn attempt has started");
                    assertEquals(
                            hasStarted.get(), !run.held().isEmpty(), "The lock is held exactly while the work runs");
                    stopped.complete("done");
                });
    }

    /** Nothing happens at the same moment as a cancellation here, so the exception in the Javadoc does not apply. */
    private static void downgrade(Cancellation run) throws Exception {
        WriteLease write = readWrite(run.client).write().acquire();
        run.withdraws(write::downgradeAsync, () -> {});
        assertTrue(write.isHeld(), "The write lease was released");
        try (Lease read = write.downgrade()) {
            run.settle();
            assertEquals("[READ] true", modes(run.other) + ' ' + read.isHeld());
        }
    }

    /** The future ignores the cancellation, so a second one stands for it. */
    private static void loss(Cancellation run) throws Exception {
        Lease lease = DistributedLock.at(run.client, PATH).acquire();
        CompletableFuture<LeaseLost> call = lease.lost().copy();
        var _ = call.whenComplete((lost, cancelled) -> lease.lost().cancel(false));
        run.start(() -> call);
        assertTrue(lease.isHeld(), "The lease has ended");
        run.ensemble.faults().expire(run.client);
        run.ensemble.await(lease.lost());
        run.finish();
    }

    /** The period stays due, and the record of the period before it stays. */
    private static void job(Cancellation run, UnaryOperator<JobGuard.Builder> options) throws Exception {
        assertTrue(guard(run.other, options, 1).runIfDue(begun -> {}));
        JobGuard guard = guard(run.client, options, 2);
        run.withdraws(guard::tryBeginAsync, () -> {});
        assertEquals(1, guard.inspect().lastSlot().orElseThrow(), "The recorded period");
        assertTrue(guard.runIfDue(begun -> {}), "The period is no longer due");
    }

    private static JobGuard guard(PinfoldClient client, UnaryOperator<JobGuard.Builder> options, int day) {
        return options.apply(JobGuard.builder(client, PATH))
                .period(Duration.ofDays(1))
                .clock(() -> Instant.EPOCH.plus(Duration.ofDays(day)))
                .build();
    }

    private static LeaderElection candidate(PinfoldClient client, String name) {
        return LeaderElection.builder(client, PATH).candidate(name).build();
    }

    private static void campaign(Cancellation run, Function<LeaderElection, CompletableFuture<?>> method)
            throws Exception {
        LeaderElection election = candidate(run.client, "a");
        run.endsTheWait(() -> method.apply(election), candidate(run.other, "b").campaign()::close);
        assertFalse(election.hasLeadership(), "The cancelled candidate leads");
        assertTrue(election.tryCampaign(LONG).isPresent(), "The candidate cannot campaign again");
    }

    /** The task leads until its term ends. Without a cancellation, closing the election ends the run. */
    private static void leading(Cancellation run) throws Exception {
        LeaderElection election = candidate(run.client, "a");
        Leadership blocker = candidate(run.other, "b").campaign();
        run.withdraws(() -> election.runAsync(Leadership::ended), () -> {
            blocker.close();
            run.pause();
            if (run.isCancelled()) {
                assertEquals(List.of(), run.held(), "The cancelled run goes on");
            }
            election.close();
        });
    }

    /** The successor is third in the queue. A transfer that has not ended the term at the cancellation must not do so later. */
    private static void transfer(Cancellation run) throws Exception {
        Leadership leader = candidate(run.client, "a").campaign();
        CompletableFuture<Leadership> second = candidate(run.other, "b").campaignAsync();
        run.settle();
        CompletableFuture<Leadership> successor = candidate(run.other, "c").campaignAsync();
        AtomicBoolean wasLeading = new AtomicBoolean();
        run.start(() -> {
            CompletableFuture<Boolean> transfer = leader.transferToAsync("c", LONG);
            var _ = transfer.whenComplete((done, cancelled) -> wasLeading.set(leader.isHeld()));
            return transfer;
        });
        run.finish();
        assertEquals(wasLeading.get(), leader.isHeld(), "Whether the leader continues");
        assertEquals(!wasLeading.get(), successor.isDone(), "Whether the successor leads");
        assertFalse(second.isDone(), "A candidate leads that was not chosen");
    }
}
