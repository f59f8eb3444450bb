package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.NamedLocks;
import java.util.List;

public class ChargeCustomers {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            NamedLocks customers = NamedLocks.at(client, "/locks/customers");
            customers.withLock(List.of("ada@example.org", "4711"), both -> {
                System.out.println("Transfer with token " + both.fencingToken("4711"));
                customers.withLock("4711", lease -> System.out.println("Fee with token " + lease.fencingToken()));
            });
        }
    }
}
