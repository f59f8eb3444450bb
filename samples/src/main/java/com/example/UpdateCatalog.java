package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedReadWriteLock;
import io.pinfold.locks.WriteLease;

public class UpdateCatalog {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/locks/catalog");
            try (Lease reading = lock.read().acquire()) { // shared with other readers
                System.out.println("Searching the catalog");
            }
            try (WriteLease writing = lock.write().acquire()) { // exclusive
                System.out.println("Updating the catalog with token " + writing.fencingToken());
                try (Lease reading = writing.downgrade()) { // no other writer can get in between
                    System.out.println("Checking the new catalog");
                }
            }
        }
    }
}
