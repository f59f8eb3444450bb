package io.pinfold.samples;

import io.pinfold.server.Ensemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/** A sample, as the command shows it; the samples themselves do not use this class. Immutable. */
public final class Sample {
    private static final List<Sample> ALL = List.of(
            new Sample(
                    "watch",
                    "one client watches the writes of another, and loses its connection",
                    (environment, say) -> WatchSample.run(environment.servers(), environment::cutConnection, say)),
            new Sample(
                    "ephemeral",
                    "an ephemeral znode that announces a worker",
                    (environment, say) -> EphemeralSample.run(
                            environment.servers(), environment::cutConnection, environment::endSession, say)),
            new Sample(
                    "owned-node",
                    "a znode that is created again in each new session",
                    (environment, say) -> OwnedNodeSample.run(environment.servers(), environment::tryEndSession, say)),
            new Sample(
                    "lock",
                    "three workers share a lock; a fencing token stops a late write",
                    (environment, say) -> LockSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "fenced-table",
                    "a lock protects a database table; a late update changes nothing",
                    (environment, say) -> {
                        H2Loader.register();
                        return FencedTableSample.run(environment.servers(), environment::endSession, say);
                    }),
            new Sample(
                    "rw-lock",
                    "shared readers, an exclusive writer, and a downgrade",
                    (environment, say) -> ReadWriteLockSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "semaphore",
                    "three permits for two processes; one acquires two at once",
                    (environment, say) -> SemaphoreSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "rate-limiter",
                    "two processes limit the calls of each tenant; one loses its session",
                    (environment, say) -> RateLimiterSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "lock-set",
                    "transfers between the same accounts in both directions, under both locks",
                    (environment, say) -> LockSetSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "named-locks",
                    "a lock for each customer, which nested calls take again",
                    (environment, say) -> NamedLocksSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "java-lock",
                    "a distributed lock as a reentrant java.util.concurrent Lock",
                    (environment, say) -> JavaLockSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "job-guard",
                    "a nightly job that two processes try, and that runs once per night",
                    (environment, say) -> JobGuardSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "queue",
                    "orders and two packers; one loses its session, and each order is packed once",
                    (environment, say) -> QueueSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "delay-queue",
                    "reminders with priorities, delays and a key against duplicates",
                    (environment, say) -> DelayQueueSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "batches",
                    "events that are indexed a hundred at a time; one is bad, and only it becomes a dead letter",
                    (environment, say) -> BatchSample.run(environment.servers(), say)),
            new Sample(
                    "election",
                    "two candidates and an observer; the leader loses its session",
                    (environment, say) -> ElectionSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "succession",
                    "a leader publishes its address, and transfers the leadership",
                    (environment, say) -> SuccessionSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "barrier",
                    "a barrier that is raised and lowered, and a cyclic barrier",
                    (environment, say) -> BarrierSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "double-barrier",
                    "three processes start and finish together",
                    (environment, say) -> DoubleBarrierSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "latch",
                    "three parts of a job, each counted once",
                    (environment, say) -> LatchSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "group",
                    "members with their addresses; one loses its session and joins again",
                    (environment, say) -> GroupSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "partition",
                    "twelve shards divided among workers that join and leave",
                    (environment, say) -> PartitionSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "registry",
                    "service instances that are drained, ejected and preferred by zone",
                    (environment, say) -> RegistrySample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "config",
                    "a shop follows its configuration, ignores invalid values, and starts without a server",
                    (environment, say) -> ConfigSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "counter",
                    "two processes increment a counter, each addition once",
                    (environment, say) -> CounterSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "ids",
                    "two processes get unique numbers, a thousand per transaction",
                    (environment, say) -> IdsSample.run(environment.servers(), environment::endSession, say)),
            new Sample(
                    "chaos",
                    "lock acquisitions are counted while members, connections and sessions fail",
                    Sample::chaos));

    private final String name;
    private final String shows;
    private final Play play;

    private Sample(String name, String shows, Play play) {
        this.name = name;
        this.shows = shows;
        this.play = play;
    }

    /** {@return all samples, in the recommended order} */
    public static List<Sample> all() {
        return ALL;
    }

    /**
     * {@return the sample with this name, if there is one}
     *
     * @param name the {@link #name()}, with or without its hyphens
     */
    public static Optional<Sample> named(String name) {
        return ALL.stream()
                .filter(sample -> sample.name.replace("-", "").equals(name.replace("-", "")))
                .findFirst();
    }

    /** {@return the name of the sample on the command line} */
    public String name() {
        return name;
    }

    /** {@return what the sample shows, in one line} */
    public String shows() {
        return shows;
    }

    /**
     * Runs to the end, in a few seconds.
     *
     * @param environment the servers, with methods to inject faults
     * @param say prints the events
     * @return the result: the checked guarantee
     * @throws SampleFailure if a guarantee is violated
     * @throws io.pinfold.PinfoldException if the server cannot be reached
     * @throws InterruptedException if the thread is interrupted
     */
    public String run(SampleEnvironment environment, Narrator say) throws InterruptedException {
        try {
            return play.run(environment, say::tell);
        } catch (AssertionError e) {
            throw new SampleFailure(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new SampleFailure("every waiting process is served in time", e);
        }
    }

    /** Needs three members, also if the environment has one. */
    private static String chaos(SampleEnvironment environment, BiConsumer<String, String> say)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Optional<Ensemble> there = Optional.ofNullable(environment.ensemble());
        if (there.isEmpty() || there.get().size() > 2) {
            return ChaosSample.run(environment.servers(), there, say);
        }
        try (Ensemble members = Ensemble.start(3)) {
            return ChaosSample.run(members.connectString(), Optional.of(members), say);
        }
    }

    /** Runs a sample in an environment. */
    @FunctionalInterface
    private interface Play {
        String run(SampleEnvironment environment, BiConsumer<String, String> say)
                throws IOException, InterruptedException, ExecutionException, TimeoutException;
    }
}
