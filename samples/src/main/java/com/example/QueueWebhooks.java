package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Opens a queue whose items outlast a day-long outage of their receiver, and fills it before the program ends. */
public class QueueWebhooks {
    private QueueWebhooks() {}

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                WorkQueue<String> hooks = open(client)) {
            putAll(hooks);
            System.out.println("Queued " + hooks.size() + " webhooks");
        }
    }

    private static WorkQueue<String> open(PinfoldClient client) {
        // The retry delays are 2, 4, 8, 16 and 32 minutes, and then an hour each. The 32 deliveries span 27 hours.
        WorkQueue<String> hooks = WorkQueue.builder(client, "/queues/hooks", Codec.TEXT)
                .redeliveryPause(Duration.ofMinutes(2), Duration.ofHours(1))
                .maxDeliveries(32)
                .build();
        return hooks;
    }

    private static void putAll(WorkQueue<String> orders) {
        CompletableFuture<?>[] puts =
                Stream.of("45", "46", "47").map(orders::putAsync).toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(puts).join(); // throws if an item was not added
    }
}
