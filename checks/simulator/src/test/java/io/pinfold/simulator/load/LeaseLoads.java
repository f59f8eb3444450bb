package io.pinfold.simulator.load;

import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.locks.LockSet;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The {@linkplain Load loads} whose participants hold a lease for a moment, and ask for it again at once. */
final class LeaseLoads {
    private static final Duration HOLD = Duration.ofMillis(20);
    private static final int SEMAPHORE_WAITERS = 10;

    private LeaseLoads() {}

    static void lock(LoadRun run, int contenders) {
        for (int i = 0; i < contenders; i++) {
            contend(run, i, HOLD, DistributedLock.at(run.client(i), "/lock")::acquireAsync);
        }
    }

    /** A lock without a queue, which the checks must reject: contenders poll, so the last holder usually wins. */
    static void unfairLock(LoadRun run, int contenders) {
        for (int i = 0; i < contenders; i++) {
            int contender = i;
            contend(run, i, HOLD, () -> poll(run, contender));
        }
    }

    private static CompletableFuture<Lease> poll(LoadRun run, int contender) {
        return DistributedLock.at(run.client(contender), "/lock")
                .tryAcquireAsync(Duration.ZERO)
                .thenCompose(lease -> lease.map(CompletableFuture::completedFuture)
                        .orElseGet(() ->
                                run.delay(contender, HOLD.multipliedBy(5)).thenCompose(over -> poll(run, contender))));
    }

    /** Every fifth participant writes. */
    static void readWriteLock(LoadRun run, int contenders) {
        for (int i = 0; i < contenders; i++) {
            DistributedReadWriteLock lock = DistributedReadWriteLock.at(run.client(i), "/read-write");
            if (i % 5 == 0) {
                contend(run, i, HOLD, lock.write()::acquireAsync);
            } else {
                contend(run, i, HOLD, lock.read()::acquireAsync);
            }
        }
    }

    /** Each participant needs two of three locks. */
    static void lockSet(LoadRun run, int contenders) {
        for (int i = 0; i < contenders; i++) {
            int contender = i;
            LockSet locks = LockSet.of(run.client(i), "/locks/" + i % 3, "/locks/" + (i + 1) % 3);
            run.repeat(
                    i, locks::acquireAsync, leases -> run.delay(contender, HOLD).thenRun(leases::close));
        }
    }

    /** All permits are in use, each by another process, and ten more processes wait. */
    static void fullSemaphore(LoadRun run, int permits) throws InterruptedException {
        Duration interval = Duration.ofMillis(100);
        for (int i = 0; i < permits + SEMAPHORE_WAITERS; i++) {
            contend(run, i, interval.multipliedBy(permits), semaphore(run, i, permits)::acquireAsync);
            run.ensemble().advance(interval); // so that the permits are released one by one
        }
    }

    /** One participant needs all three permits, and the others need one. */
    static void unequalSemaphore(LoadRun run, int contenders) {
        for (int i = 0; i < contenders; i++) {
            contend(run, i, HOLD, semaphore(run, i, 3).permits(i == 0 ? 3 : 1)::acquireAsync);
        }
    }

    private static DistributedSemaphore semaphore(LoadRun run, int participant, int permits) {
        return DistributedSemaphore.builder(run.client(participant), "/semaphore")
                .permits(permits)
                .build();
    }

    static void election(LoadRun run, int candidates) {
        for (int i = 0; i < candidates; i++) {
            contend(run, i, HOLD, LeaderElection.at(run.client(i), "/election")::campaignAsync);
        }
    }

    /** Each participant checks once per period whether the job is due. */
    static void job(LoadRun run, int participants) {
        Duration period = Duration.ofSeconds(1);
        for (int i = 0; i < participants; i++) {
            int participant = i;
            JobGuard guard =
                    JobGuard.builder(run.client(i), "/job").period(period).build();
            run.repeat(i, guard::tryBeginAsync, due -> {
                due.ifPresent(JobRun::close);
                return run.delay(participant, period);
            });
        }
    }

    private static <L extends Lease> void contend(
            LoadRun run, int participant, Duration hold, Supplier<CompletableFuture<L>> acquire) {
        run.repeat(participant, acquire, lease -> run.delay(participant, hold).thenRun(lease::close));
    }
}
