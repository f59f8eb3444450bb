package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;

public class FirstLock {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedLock lock = DistributedLock.at(client, "/locks/orders");
            lock.withLock(lease -> {
                System.out.println("Shipping orders with fencing token " + lease.fencingToken());
            });
        }
    }
}
