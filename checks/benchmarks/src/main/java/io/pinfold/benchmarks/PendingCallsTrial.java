package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** The cost of a queue's asynchronous call while many others are pending, which must not grow with their number. */
final class PendingCallsTrial implements Trial {
    private enum Call {
        PUT("a put"),
        CANCELLED_TAKE("a cancelled take");

        final String label;

        Call(String label) {
            this.label = label;
        }
    }

    private final PinfoldClient client;
    private final WorkQueue<String> queue;
    private final Call call;
    private final int count;

    private PendingCallsTrial(String servers, String path, Call call, int count) throws InterruptedException {
        this.client = PinfoldClient.connect(servers);
        this.queue = WorkQueue.builder(client, path, Codec.TEXT).maxItems(0).build();
        this.call = call;
        this.count = count;
        queue.put("first");
        queue.take().ack();
    }

    static void measure(Comparison comparison) throws IOException, InterruptedException {
        for (Call call : Call.values()) {
            for (int count : List.of(10_000, 100_000)) {
                comparison.row(
                        "queue: " + call.label + " among " + count + " pending ones",
                        Map.of(Library.PINFOLD, (servers, path) -> new PendingCallsTrial(servers, path, call, count)));
            }
        }
    }

    @Override
    public void run(Round round) throws InterruptedException, ExecutionException {
        long start = System.nanoTime();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(call == Call.PUT ? queue.putAsync("item") : queue.takeAsync());
        }
        if (call == Call.PUT) {
            CompletableFuture.allOf(calls.toArray(new CompletableFuture<?>[0])).get();
        } else {
            calls.forEach(take -> take.cancel(false));
            queue.put("last"); // the queue processes the cancellations first
        }
        round.record(System.nanoTime() - start, count);
    }

    @Override
    public void close() {
        queue.close();
        client.close();
    }
}
