package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.Partitioner;
import java.util.List;
import java.util.concurrent.CountDownLatch;

public class OwnShards {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                Partitioner shards = Partitioner.builder(client, "/partitions/orders")
                        .resources(List.of("shard-0", "shard-1")) // must be the same in every process
                        .balanced() // the shares differ by at most one
                        .onAssigned(shard -> System.out.println("Opening " + shard.resource()))
                        .onRevoking(shard -> System.out.println("Closing " + shard.resource()))
                        .join("worker-7")) {
            new CountDownLatch(1).await(); // until the thread is interrupted
        }
    }
}
