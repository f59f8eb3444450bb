package io.pinfold.simulator.load;

import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.framework.Codec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The {@linkplain Load loads} on counters and settings. */
final class ValueLoads {
    private ValueLoads() {}

    /** Each writer increments the counter as fast as it can. */
    static void counter(LoadRun run, int writers) {
        for (int i = 0; i < writers; i++) {
            DistributedCounter counter = DistributedCounter.at(run.client(i), "/counter");
            run.repeat(i, () -> counter.addAsync(1), CompletableFuture::completedFuture);
        }
    }

    /** Each writer does some work between its increments, so its last value is always outdated. */
    static void pacedCounter(LoadRun run, int writers) {
        for (int i = 0; i < writers; i++) {
            int writer = i;
            DistributedCounter counter = DistributedCounter.at(run.client(i), "/counter");
            run.repeat(i, () -> counter.addAsync(1), value -> run.delay(writer, Duration.ofMillis(50 + value % 50)));
        }
    }

    /** A setting changes ten times per second, and each reader waits for the next value. */
    static void setting(LoadRun run, int readers) {
        for (int i = 0; i < readers; i++) {
            String reader = "reader-" + i;
            run.progress().waiting(reader);
            ConfigTree.at(run.client(i), "/config").onChange(change -> {
                run.progress().served(reader);
                run.progress().waiting(reader);
            });
        }
        ConfigTree publisher = ConfigTree.at(run.client(readers), "/config");
        run.repeat(() -> publisher
                .updateAsync("limit", Codec.INT_TEXT, 0, limit -> limit + 1)
                .thenCompose(updated -> run.delay(readers, Duration.ofMillis(100))));
    }
}
