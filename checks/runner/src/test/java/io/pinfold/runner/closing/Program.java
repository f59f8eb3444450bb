package io.pinfold.runner.closing;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A generated application, and the way in which it ends.
 *
 * @param grace the argument of {@code closeAtShutdown}
 * @param lifetime the time until the signal
 * @param isAtEndOfWork whether the signal is moved to within milliseconds of the end of the next work
 * @param hookDelay the time from the signal until the application's own hook closes the client
 * @param faultDelay the time from the signal until the fault
 */
record Program(
        Duration grace,
        Ending ending,
        Duration lifetime,
        boolean isAtEndOfWork,
        Duration hookDelay,
        Fault fault,
        Duration faultDelay,
        List<Actor> actors) {
    enum Ending {
        SIGNAL,
        /** The application's own hook closes a shared recipe and the client. */
        SIGNAL_AND_HOOK,
        /** The application does the same without a signal. */
        CLOSE
    }

    enum Fault {
        NONE,
        LOST_CONNECTION,
        EXPIRED_SESSION,
        /** No server is reachable any more. */
        OUTAGE
    }

    enum Role {
        REQUESTS,
        ASYNC_REQUESTS,
        JOB,
        AT_MOST_ONCE_JOB,
        HANDLERS,
        SUBSCRIBER,
        TAKE_LOOP,
        ACQUIRE_BLOCKS,
        LEADER,
        /** A candidate whose turn comes during the closing. */
        STANDBY,
        PARTITIONS
    }

    /** What a piece of work does just before it ends. */
    enum LastStep {
        NOTHING,
        SHARED_RECIPE,
        LOCK_IN_HELPER_THREAD,
        AT_MOST_ONCE_JOB
    }

    enum Take {
        UNTIMED,
        TRY,
        TIMED,
        BATCH,
        ASYNC,
        ASYNC_TIMED
    }

    /**
     * One part of the application.
     *
     * @param work the duration of each piece of work
     * @param pause the time between two requests, ticks or blocks
     * @param backlog the number of items in its queue
     * @param hasPool whether a loop passes its items to other threads
     * @param hasOuterLock whether a loop holds a lock all the time
     * @param ownsClient whether a loop closes the shared recipe and the client when it ends, as try-with-resources does
     */
    record Actor(
            Role role,
            Duration work,
            Duration pause,
            LastStep lastStep,
            int backlog,
            Take take,
            boolean hasPool,
            boolean hasOuterLock,
            boolean ownsClient) {
        static Actor generate(SplittableRandom random) {
            return new Actor(
                    random.nextInt(5) == 0 ? Role.TAKE_LOOP : oneOf(random, Role.values()),
                    upTo(random, oneOf(random, 400, 3_000, 9_000, 25_000, 50_000))
                            .plusMillis(200),
                    upTo(random, oneOf(random, 1_000, 8_000)).plusMillis(500),
                    random.nextBoolean() ? LastStep.NOTHING : oneOf(random, LastStep.values()),
                    oneOf(random, 0, 3, 60, 60),
                    oneOf(random, Take.values()),
                    random.nextBoolean(),
                    random.nextInt(3) == 0,
                    random.nextBoolean());
        }
    }

    static Program generate(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new Program(
                Duration.ofSeconds(oneOf(random, 2, 5, 12, 30)),
                random.nextInt(3) == 0 ? Ending.SIGNAL : oneOf(random, Ending.values()),
                upTo(random, 6_000).plusSeconds(2),
                random.nextInt(3) == 0,
                upTo(random, oneOf(random, 1, 3_000)),
                random.nextBoolean() ? Fault.NONE : oneOf(random, Fault.values()),
                upTo(random, oneOf(random, 20, 4_000)),
                Stream.generate(() -> Actor.generate(random))
                        .limit(random.nextInt(1, 5))
                        .toList());
    }

    private static Duration upTo(SplittableRandom random, int millis) {
        return Duration.ofMillis(random.nextInt(millis));
    }

    @SafeVarargs
    private static <T> T oneOf(SplittableRandom random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
