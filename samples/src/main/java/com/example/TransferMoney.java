package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.LeaseSet;
import io.pinfold.locks.LockSet;

public class TransferMoney {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            LockSet accounts = LockSet.of(client, "/locks/accounts/17", "/locks/accounts/4");
            try (LeaseSet both = accounts.acquire()) {
                both.ensureHeld();
                System.out.println("Transfer with tokens " + both.fencingToken("/locks/accounts/17") + " and "
                        + both.fencingToken("/locks/accounts/4"));
            }
        }
    }
}
