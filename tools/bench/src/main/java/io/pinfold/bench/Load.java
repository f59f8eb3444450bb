package io.pinfold.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Runs operations all the time: each one that ends begins the next. Confined to one thread, but for the clients' threads, which share
 * only counters and a histogram.
 */
public final class Load {
    private static final long LONGEST_MICROS = TimeUnit.HOURS.toMicros(1);
    private static final int DIGITS = 3;

    private final Histogram micros = new ConcurrentHistogram(1, LONGEST_MICROS, DIGITS);
    private final LongAdder successes = new LongAdder();
    private final ConcurrentMap<Class<?>, Failures> failures = new ConcurrentHashMap<>();
    private final List<CompletableFuture<Void>> ends = new ArrayList<>();
    private final CompletableFuture<Void> measured = new CompletableFuture<>();
    private volatile boolean isMeasuring;
    private volatile boolean isOver;

    /** Begins with an operation. */
    public void start(Operation operation) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        ends.add(ended);
        next(operation, 0, ended);
    }

    private void next(Operation operation, long first, CompletableFuture<Void> ended) {
        for (long count = first; !isOver; count++) {
            long begun = System.nanoTime();
            CompletionStage<?> result;
            try {
                result = operation.run(count);
            } catch (RuntimeException e) {
                ended.completeExceptionally(e);
                return;
            }
            if (!result.toCompletableFuture().isDone()) {
                long following = count + 1;
                var _ = result.whenComplete((value, failure) -> {
                    record(begun, failure);
                    next(operation, following, ended);
                });
                return;
            }
            var _ = result.whenComplete(
                    (value, failure) -> record(begun, failure)); // a loop, so that the stack stays short
        }
        ended.complete(null);
    }

    private void record(long begun, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            failures.computeIfAbsent(cause.getClass(), any -> new Failures(cause))
                    .count
                    .increment();
            measured.complete(null);
            return;
        }
        successes.increment();
        if (isMeasuring) {
            measured.complete(null);
            micros.recordValue(Math.min(LONGEST_MICROS, (System.nanoTime() - begun) / 1000));
        }
    }

    /** Lets the operations go on for some time. Throws sooner if one could not even begin. */
    public void runFor(Duration time) throws InterruptedException {
        try {
            CompletableFuture.anyOf(ends.toArray(CompletableFuture<?>[]::new))
                    .get(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException wanted) {
            return; // the time is over
        } catch (ExecutionException e) {
            throw new IllegalStateException("The measurement failed", e);
        }
    }

    /** From now on the times of operations count. */
    public void measure() {
        isMeasuring = true;
    }

    /**
     * Measures for some time, and until an operation has ended: a server that stands still must not look like a fast one.
     *
     * @return the time that it took
     */
    public Duration measure(Duration time) throws InterruptedException {
        long begun = System.nanoTime();
        measure();
        runFor(time);
        measured.join(); // every operation has a timeout
        return Duration.ofNanos(System.nanoTime() - begun);
    }

    /** Begins no more operations, and waits for those under way: they count, as the slowest may be among them. */
    public void end() {
        isOver = true;
        CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)).join();
        isMeasuring = false;
    }

    /** {@return how long each measured operation took} */
    public Histogram micros() {
        return micros;
    }

    /** {@return the number of operations that succeeded since the start} */
    public long successes() {
        return successes.sum();
    }

    /** {@return how often operations failed since the start, by the message of the first failure of its kind} */
    public Map<String, Long> failures() {
        return failures.values().stream()
                .collect(Collectors.toMap(kind -> String.valueOf(kind.first), kind -> kind.count.sum(), Long::sum));
    }

    /** The failures of one kind; their messages differ in the path. Thread-safe. */
    private static final class Failures {
        private final LongAdder count = new LongAdder();
        private final @Nullable String first;

        Failures(Throwable first) {
            this.first = first.getMessage();
        }
    }
}
