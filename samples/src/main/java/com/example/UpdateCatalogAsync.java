package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedReadWriteLock;
import java.util.concurrent.CompletableFuture;

/** Takes the write lock without blocking a thread. */
public class UpdateCatalogAsync {
    /** Stands in for a call to an asynchronous service. */
    private static CompletableFuture<String> update(long token) {
        return CompletableFuture.supplyAsync(() -> "Updated the catalog with token " + token);
    }

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/locks/catalog");
            CompletableFuture<String> updated = lock.write().withLockAsync(lease -> update(lease.fencingToken()));
            System.out.println(updated.join());
        }
    }
}
