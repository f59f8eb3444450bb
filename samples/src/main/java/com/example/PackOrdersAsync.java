package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Puts, takes and acknowledges an item without blocking a thread. */
public class PackOrdersAsync {
    /** Stands in for a call to an asynchronous service. */
    private static CompletableFuture<Void> pack(String order) {
        return CompletableFuture.runAsync(() -> System.out.println("Packed order " + order));
    }

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                WorkQueue<String> orders = WorkQueue.at(client, "/queues/express", Codec.TEXT)) {
            Duration retryDelay = Duration.ofSeconds(30);
            CompletableFuture<Void> packed = orders.putAsync("44")
                    .thenCompose(receipt -> orders.takeAsync())
                    .thenCompose(order -> pack(order.item())
                            .thenCompose(done -> order.ackAsync())
                            .whenComplete((done, failure) -> order.nack(retryDelay))); // no effect after the ack
            packed.join();
        }
    }
}
