package io.pinfold.spring;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class LeaderCallsTest {
    private final LeaderCalls calls = new LeaderCalls();

    @Test
    void shutdownWaitsForARunningCallAndForTheCallsThatItMakes() {
        assertThat(calls.tryEnter(true)).isTrue();
        CompletableFuture<Void> drained = inAnotherThread(calls::drain);

        assertThat(runs(true))
                .as("a scheduled method that the running call needs")
                .isTrue();
        assertThat(inAnotherThread(() -> runs(false))).as("a helper thread").isTrue();
        assertThat(inAnotherThread(() -> runs(true)))
                .as("a new run of the scheduler")
                .isFalse();
        assertThat(drained).isNotDone();

        calls.leave();

        assertThat(drained).isDone();
        assertThat(runs(false)).isFalse();
        calls.resume();
        assertThat(runs(true)).isTrue();
    }

    @Test
    void callThatShutsDownDoesNotWaitForItself() {
        assertThat(calls.tryEnter(true)).isTrue();

        assertThat(calls.drain()).isDone();
    }

    private boolean runs(boolean isScheduled) {
        boolean begins = calls.tryEnter(isScheduled);
        if (begins) {
            calls.leave();
        }
        return begins;
    }

    private static <T> T inAnotherThread(Supplier<T> code) {
        return CompletableFuture.supplyAsync(code, NEW_THREAD).join();
    }
}
