package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.CreateMode;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;

public class PostPayment {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                Lease lease = DistributedLock.at(client, "/locks/payments").acquire()) {
            GuardedWrites writes = GuardedWrites.under(client, lease);
            // Throws LeaseLostException, and changes nothing, if the lease is gone.
            String payment = writes.create("/payment-", "100".getBytes(UTF_8), CreateMode.PERSISTENT_SEQUENTIAL);
            System.out.println("Posted " + payment);
        }
    }
}
