package io.pinfold.simulator.breaks;

import static io.pinfold.simulator.breaks.Trials.LONG;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.Leader;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.groups.BrokenRoundException;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.Group;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.locks.Acquirable;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.locks.JobView;
import io.pinfold.locks.LockSet;
import io.pinfold.locks.WriteLease;
import io.pinfold.simulator.breaks.Sequence.Change;
import io.pinfold.simulator.breaks.Use.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A {@link Sequence} for each way to take or change a lease, to run a job, to join a group, and to meet at a barrier. */
final class LeaseSequences {
    static final String PATH = "/recipe";

    /** Each kind of lock. The semaphores have two permits. */
    static final Map<String, Function<PinfoldClient, Acquirable<? extends AutoCloseable>>> LOCKS =
            new LinkedHashMap<>();

    static {
        LOCKS.put("lock", client -> DistributedLock.at(client, PATH));
        LOCKS.put(
                "lock with local hand-off",
                client -> DistributedLock.builder(client, PATH).localHandOff(3).build());
        LOCKS.put("read lock", client -> readWrite(client).read());
        LOCKS.put("write lock", client -> readWrite(client).write());
        LOCKS.put("semaphore", LeaseSequences::semaphore);
        LOCKS.put("several permits", client -> semaphore(client).permits(2));
        LOCKS.put("lock set", client -> LockSet.of(client, PATH + "/a", PATH + "/b"));
    }

    private LeaseSequences() {}

    static void addTo(Map<String, Supplier<Trial>> all) {
        LOCKS.forEach((name, lock) -> all.put(
                "sequence: " + name,
                () -> passing(lock::apply, each -> each.acquire().close())));
        all.put(
                "sequence: lock of a thread",
                () -> passing(client -> DistributedLock.at(client, PATH).asJavaLock(), lock -> {
                    lock.lockInterruptibly();
                    lock.unlock();
                }));
        all.put(
                "sequence: election",
                () -> passing(
                        client -> LeaderElection.at(client, PATH),
                        election -> election.campaign().close()));
        all.put(
                "sequence: cyclic barrier",
                () -> passing(client -> DistributedCyclicBarrier.at(client, PATH, 1), DistributedCyclicBarrier::await)
                        .failingWith(BrokenRoundException.class));
        all.put(
                "sequence: double barrier",
                () -> passing(
                        client -> DistributedDoubleBarrier.at(client, PATH, 1),
                        barrier -> barrier.enter().leave()));
        all.put(
                "sequence: group join",
                () -> passing(
                        client -> Group.at(client, PATH, Codec.TEXT),
                        group -> group.join("a", "x", LONG).close()));
        all.put(
                "sequence: service registration",
                () -> passing(
                        client -> ServiceRegistry.at(client, PATH),
                        registry -> registry.register(
                                        ServiceInstance.of("payments", "10.0.0.7", 80)
                                                .withId("a"),
                                        LONG)
                                .close()));
        all.put("sequence: downgrade", LeaseSequences::downgrade);
        all.put("sequence: resize", LeaseSequences::resize);
        all.put("sequence: proclamation", LeaseSequences::proclamation);
        all.put("sequence: proclamation of a deposed leader", LeaseSequences::lastProclamation);
        Change<JobGuard> run = guard -> assertTrue(guard.runIfDue(begun -> {}), "The job is not due");
        all.put("sequence: job", () -> job(builder -> builder, run));
        all.put(
                "sequence: job that is begun and completed",
                () -> job(builder -> builder, guard -> {
                    try (JobRun begun = guard.tryBegin().orElseThrow()) {
                        begun.complete();
                    }
                }));
        all.put(
                "sequence: job that runs at most once",
                () -> job(JobGuard.Builder::atMostOnce, run).orAfter(Disturbance::endsLeases, "day 2", "day 3"));
        all.put("sequence: job that fails", () -> failingJob(run));
    }

    /** Whether or not the failure of the second day is stored, the lock is released, and the next success hides the failure. */
    private static Sequence<JobGuard> failingJob(Change<JobGuard> run) {
        AtomicInteger calls = new AtomicInteger();
        return job(builder -> builder, guard -> {
                    if (calls.incrementAndGet() != 2) {
                        run.of(guard);
                        assertTrue(guard.inspect().failure().isEmpty(), "A failure is shown after a success");
                        return;
                    }
                    try {
                        guard.runIfDue(begun -> {
                            throw new ArithmeticException();
                        });
                        throw new AssertionError("The caller did not get the job's exception");
                    } catch (ArithmeticException expected) {
                        // The job's own exception is the normal outcome.
                    }
                })
                .applied("day 1", "day 2");
    }

    static DistributedReadWriteLock readWrite(PinfoldClient client) {
        return DistributedReadWriteLock.at(client, PATH);
    }

    static DistributedSemaphore semaphore(PinfoldClient client) {
        return DistributedSemaphore.builder(client, PATH).permits(2).build();
    }

    /** {@return the modes of those who hold the read-write lock} */
    static String modes(PinfoldClient reader) {
        return readWrite(reader).inspect().holders().stream()
                .map(holder -> holder.mode())
                .toList()
                .toString();
    }

    /** A use that gives back what it takes, and that works again after a failure. */
    private static <T> Sequence<T> passing(Step<T> opening, Change<T> use) {
        return new Sequence<>(
                        opening,
                        (recipe, other) -> Znodes.read(other, PATH).entrySet().stream()
                                .filter(node -> node.getValue().stat().ephemeralOwner() != 0)
                                .map(Map.Entry::getKey)
                                .toList())
                .changes(use, use, use)
                .applied("[]", "[]")
                .notApplied("[]", "[]");
    }

    /** A writer whose downgrade has failed keeps its lease. The third change releases the lease that the caller has. */
    private static Trial downgrade() {
        List<Lease> held = new ArrayList<>();
        return new Sequence<>(
                        LeaseSequences::readWrite,
                        (lock, other) -> modes(other) + ' ' + held.get(0).isHeld())
                .changes(
                        lock -> {
                            lock.write().acquire().downgrade().close();
                            held.add(lock.write().acquire());
                        },
                        lock -> held.set(0, ((WriteLease) held.get(0)).downgrade()),
                        lock -> held.get(0).close())
                .applied("[READ] true", "[] false")
                .notApplied("[WRITE] true", "[] false")
                .except(disturbance -> disturbance.endsLeases() || disturbance == Disturbance.OUTAGE);
    }

    private static Trial resize() {
        return new Sequence<>(LeaseSequences::semaphore, (permits, other) -> {
                    var view = semaphore(other).inspect();
                    return view.free() + " of " + view.size();
                })
                .changes(
                        permits -> permits.resize(3),
                        permits -> permits.resize(4),
                        permits -> permits.acquire(3).close())
                .applied("4 of 4", "4 of 4")
                .notApplied("3 of 3", "3 of 3");
    }

    private static Trial proclamation() {
        return new Sequence<Leadership>(
                        client -> LeaderElection.at(client, PATH).campaign(), (leader, other) -> {
                            try (LeaderObserver observer = LeaderObserver.at(other, PATH)) {
                                return observer.awaitLeader(LONG)
                                                .map(Leader::metadata)
                                                .orElse("none")
                                        + ' '
                                        + leader.metadata();
                            }
                        })
                .changes(leader -> leader.proclaim("a"), leader -> leader.proclaim("b"), leader -> leader.proclaim("c"))
                .applied("b b", "c c")
                .notApplied("a a", "c c")
                .except(disturbance -> disturbance.endsLeases() || disturbance == Disturbance.OUTAGE);
    }

    /** The state is the last data that an observer has seen. It may also see those of a call that fails. */
    private static Trial lastProclamation() {
        AtomicReference<String> seen = new AtomicReference<>("");
        Sequence<Leadership> sequence =
                new Sequence<>(client -> LeaderElection.at(client, PATH).campaign(), (leader, other) -> seen.get());
        Change<Leadership> first = leader -> {
            LeaderObserver.at(sequence.other(), PATH)
                    .onChange(now -> now.map(Leader::metadata).ifPresent(seen::set));
            leader.proclaim("a");
        };
        return sequence.changes(first, leader -> leader.proclaim("b"), Leadership::resign)
                .applied("b", "b")
                .notApplied("a", "a")
                .orAfter(any -> true, "b", "b")
                .except(disturbance -> !disturbance.deletesZnodesDuringALoss());
    }

    /** Each change runs the job on the next day. The third one makes up for the second day if that was not recorded. */
    private static Sequence<JobGuard> job(UnaryOperator<JobGuard.Builder> options, Change<JobGuard> run) {
        AtomicInteger day = new AtomicInteger();
        Function<PinfoldClient, JobGuard> guard = client -> options.apply(JobGuard.builder(client, PATH))
                .period(Duration.ofDays(1))
                .catchUp(1)
                .clock(() -> Instant.EPOCH.plus(Duration.ofDays(day.get())))
                .build();
        Change<JobGuard> nextDay = job -> {
            day.incrementAndGet();
            run.of(job);
        };
        return new Sequence<>(guard::apply, (job, other) -> {
                    JobView view = guard.apply(other).inspect();
                    return "day " + view.lastSlot().orElseThrow()
                            + (view.running().isPresent() ? ", running" : "");
                })
                .changes(nextDay, nextDay, nextDay)
                .applied("day 2", "day 3")
                .notApplied("day 1", "day 2");
    }
}
