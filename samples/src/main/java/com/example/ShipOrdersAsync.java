package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;
import java.util.concurrent.CompletableFuture;

/** Holds a lock until asynchronous work completes. */
public class ShipOrdersAsync {
    /** Stands in for a call to an asynchronous service. */
    private static CompletableFuture<String> ship(long token) {
        return CompletableFuture.supplyAsync(() -> "Shipped with token " + token);
    }

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedLock lock = DistributedLock.at(client, "/locks/orders");
            CompletableFuture<String> receipt = lock.withLockAsync(lease -> ship(lease.fencingToken()));
            System.out.println(receipt.join());
        }
    }
}
