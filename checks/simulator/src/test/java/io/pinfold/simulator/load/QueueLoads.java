package io.pinfold.simulator.load;

import io.pinfold.client.ClientRuntime;
import io.pinfold.framework.Codec;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** The {@linkplain Load loads} on a queue. An item waits from its put until a handler has finished it. */
final class QueueLoads {
    private static final Duration HANDLING = Duration.ofMillis(10);

    private QueueLoads() {}

    /** Items arrive one at a time. */
    static void idleConsumers(LoadRun run, int consumers) {
        consume(run, consumers, 1);
        WorkQueue<String> queue = open(run, consumers);
        AtomicInteger items = new AtomicInteger();
        run.repeat(() -> put(run, queue, items.getAndIncrement(), PutOptions.DEFAULT)
                .thenCompose(receipt -> run.delay(consumers, Duration.ofMillis(50))));
    }

    /** The backlog is always large enough for the consumers to poll, and every 50th item has the same key. */
    static void backlogWithBusyKey(LoadRun run, int consumers) {
        consume(run, consumers, 2);
        WorkQueue<String> queue = open(run, consumers);
        AtomicInteger items = new AtomicInteger();
        run.repeat(() -> {
            while (items.get() < run.progress().servedCount() + 800) {
                int item = items.getAndIncrement();
                var _ = put(run, queue, item, PutOptions.DEFAULT.withKey(item % 50 == 0 ? "busy" : null));
            }
            return run.delay(consumers, HANDLING);
        });
    }

    private static CompletableFuture<?> put(LoadRun run, WorkQueue<String> queue, int item, PutOptions options) {
        run.progress().waiting("item-" + item);
        return queue.putAsync("item-" + item, options);
    }

    private static void consume(LoadRun run, int consumers, int workers) {
        for (int i = 0; i < consumers; i++) {
            ClientRuntime runtime = run.client(i).runtime();
            open(run, i)
                    .consume(
                            workers,
                            task -> runtime.schedule(HANDLING, task),
                            item -> run.progress().served(item.item()));
        }
    }

    private static WorkQueue<String> open(LoadRun run, int participant) {
        return WorkQueue.at(run.client(participant), "/queue", Codec.TEXT);
    }
}
