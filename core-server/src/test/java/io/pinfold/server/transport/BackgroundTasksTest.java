package io.pinfold.server.transport;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.ThreadLimit;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Isolated
class BackgroundTasksTest {
    @Test
    void tasksWaitForAThreadWithoutPilingUp() throws Exception {
        ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "pinfold-loop"));
        BackgroundTasks tasks = new BackgroundTasks("background", loop);
        AtomicInteger repeatedRuns = new AtomicInteger();
        AtomicInteger lastRuns = new AtomicInteger();
        Runnable repeated = repeatedRuns::incrementAndGet;
        try (ThreadLimit limit = new ThreadLimit()) {
            limit.reach();
            loop.submit(() -> {
                        for (int i = 0; i < 1000; i++) {
                            tasks.execute(repeated);
                        }
                        tasks.execute(lastRuns::incrementAndGet);
                    })
                    .get();
            await().until(() -> limit.refusals() > 1001); // a retry has failed too
            assertEquals(1, loop.submit(() -> loop.getQueue().size()).get());
            assertEquals(0, repeatedRuns.get());

            limit.lift();
            await().until(() -> lastRuns.get() == 1 && repeatedRuns.get() > 0);
            assertEquals(1, repeatedRuns.get());
            assertEquals(0, loop.submit(() -> loop.getQueue().size()).get());
        } finally {
            loop.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void tasksThatAreLeftWhenOnlySomeGetAThreadAreTriedAgain(int available) throws Exception {
        ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1, task -> new Thread(task, "pinfold-loop"));
        BackgroundTasks tasks = new BackgroundTasks("background", loop);
        AtomicInteger runs = new AtomicInteger();
        try (ThreadLimit limit = new ThreadLimit()) {
            limit.reach();
            loop.submit(() -> {
                        for (int i = 0; i < 3; i++) {
                            tasks.execute(runs::incrementAndGet);
                        }
                        limit.allow(available);
                    })
                    .get();
            await().until(() -> runs.get() == available && limit.refusals() > 3);
            assertEquals(
                    1, loop.submit(() -> loop.getQueue().size()).get(), "scheduled retries for the remaining tasks");

            limit.lift();
            await().until(() -> runs.get() == 3);
        } finally {
            loop.shutdownNow();
        }
    }
}
