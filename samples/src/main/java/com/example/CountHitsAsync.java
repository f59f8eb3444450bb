package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.DistributedCounter;
import java.util.concurrent.CompletableFuture;

/** Changes a counter without blocking a thread. */
public class CountHitsAsync {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                DistributedCounter hits = DistributedCounter.at(client, "/counters/visits")) {
            CompletableFuture<Void> counted = hits.addAsync(1).thenAccept(n -> System.out.println("Visits: " + n));
            counted.join();
        }
    }
}
