package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.Partitioner;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Joins a partitioner without blocking a thread. */
public class OwnShardsAsync {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            CompletableFuture<Partitioner> joined = Partitioner.builder(client, "/partitions/invoices")
                    .resources(List.of("shard-0", "shard-1"))
                    .onAssigned(shard -> System.out.println("Opening " + shard.resource()))
                    .onRevoking(shard -> System.out.println("Closing " + shard.resource()))
                    .joinAsync("worker-7");
            try (Partitioner shards = joined.join()) {
                new CountDownLatch(1).await(); // until the thread is interrupted
            }
        }
    }
}
