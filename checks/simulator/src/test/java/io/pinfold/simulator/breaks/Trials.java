package io.pinfold.simulator.breaks;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses of all recipes, each with a short model of its guarantee. */
final class Trials {
    /** Longer than any session timeout, so that the znodes of an ended session are deleted. */
    static final Duration LONG = Duration.ofMinutes(2);

    private static final Duration LOOK_EVERY = Duration.ofMillis(20);

    static final Map<String, Supplier<Trial>> ALL = new LinkedHashMap<>();

    static {
        LockTrials.addTo(ALL);
        RateTrials.addTo(ALL);
        ElectionTrials.addTo(ALL);
        ConfigTrials.addTo(ALL);
        GroupTrials.addTo(ALL);
        QueueTrials.addTo(ALL);
        QueueTrials.addCancellationsTo(ALL);
        ReopeningTrials.addTo(ALL);
        LeaseSequences.addTo(ALL);
        ValueSequences.addTo(ALL);
        QueueSequences.addTo(ALL);
    }

    private Trials() {}

    /** Stores the object that a call uses, so that it can be closed during the call. */
    abstract static class Closing implements Trial {
        private final List<AutoCloseable> used = new ArrayList<>();
        private boolean isClosed;

        final boolean isClosed() {
            return isClosed;
        }

        final <T extends AutoCloseable> T use(T recipe) {
            used.add(recipe);
            return recipe;
        }

        @Override
        public final boolean isClosable() {
            return true;
        }

        @Override
        public final void close() throws Exception {
            isClosed = true;
            for (AutoCloseable each : List.copyOf(used)) {
                each.close();
            }
        }
    }

    /** Counts the calls: each one that returned must count, and none that had no effect. */
    abstract static class Counted extends Closing {
        private static final int CALLS = 3;
        private int sure;
        private int unsure;

        abstract void change(PinfoldClient client) throws Exception;

        abstract long count(PinfoldClient other) throws Exception;

        @Override
        public @Nullable Object call(PinfoldClient client) throws Exception {
            for (int i = 0; i < CALLS; i++) {
                try {
                    change(client);
                    sure++;
                } catch (Exception failure) {
                    unsure += new Told(null, failure).mayHaveHappened() ? 1 : 0;
                    throw failure;
                }
            }
            return null;
        }

        @Override
        public void judge(Told told, PinfoldClient other) throws Exception {
            long count = count(other);
            assertTrue(
                    sure <= count && count <= sure + unsure,
                    () -> sure + " changes returned, " + unsure + " may have happened, and " + count + " did; told "
                            + told);
        }
    }

    /** A trial has waited in vain for a state, such as a listener's call. */
    static final class NeverTrueException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        NeverTrueException() {
            super("The condition was not true in time");
        }
    }

    /** Waits until a condition is true. */
    static void until(BooleanSupplier condition) throws InterruptedException {
        for (Duration waited = Duration.ZERO; !condition.getAsBoolean(); waited = waited.plus(LOOK_EVERY)) {
            if (waited.compareTo(LONG) > 0) {
                throw new NeverTrueException();
            }
            sleep(LOOK_EVERY);
        }
    }

    /** Lets simulated time pass. */
    static void sleep(Duration time) throws InterruptedException {
        Waiting.atMost(new CompletableFuture<>(), time);
    }

    /** Releases the result of an asynchronous call. */
    static CompletableFuture<?> undone(CompletableFuture<? extends AutoCloseable> call) {
        CompletableFuture<Void> _ = call.thenAccept(got -> {
            try {
                got.close();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
        return call;
    }
}
