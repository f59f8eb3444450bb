package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedReadWriteLock;

public class UpdateCatalog {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/locks/catalog");
            // Shared with other readers.
            lock.read().withLock(reading -> {
                System.out.println("Searching the catalog");
            });
            // Exclusive.
            lock.write().withLock(writing -> {
                System.out.println("Updating the catalog with token " + writing.fencingToken());
                try (Lease reading = writing.downgrade()) { // no other writer can get in between
                    System.out.println("Checking the new catalog");
                }
            });
        }
    }
}
