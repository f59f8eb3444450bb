package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import java.time.Duration;
import java.util.Optional;

public class ShipOrders {
    public static void main(String[] orders) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedLock lock = DistributedLock.at(client, "/locks/orders");
            Optional<Lease> granted = lock.tryAcquire(Duration.ofSeconds(10));
            if (granted.isEmpty()) {
                System.out.println("Another process is shipping orders.");
                return;
            }
            try (Lease lease = granted.get()) {
                for (String order : orders) {
                    lease.ensureHeld(); // throws LeaseLostException if the lock is lost
                    System.out.println("Shipping " + order + " with token " + lease.fencingToken());
                }
            }
        }
    }
}
