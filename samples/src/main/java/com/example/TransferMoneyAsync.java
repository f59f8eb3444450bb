package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.LockSet;
import java.util.concurrent.CompletableFuture;

/** Takes two locks without blocking a thread. */
public class TransferMoneyAsync {
    /** Stands in for a call to an asynchronous service. */
    private static CompletableFuture<String> transfer(int amount) {
        return CompletableFuture.supplyAsync(() -> "Transferred " + amount);
    }

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            LockSet accounts = LockSet.of(client, "/locks/accounts/17", "/locks/accounts/4");
            CompletableFuture<String> receipt = accounts.withLockAsync(both -> transfer(100));
            System.out.println(receipt.join());
        }
    }
}
