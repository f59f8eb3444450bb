package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedSemaphore;
import java.util.concurrent.CompletableFuture;

/** Takes a permit without blocking a thread. */
public class PrintReportsAsync {
    /** Stands in for a call to an asynchronous service. */
    private static CompletableFuture<String> print(String document) {
        return CompletableFuture.supplyAsync(() -> "Printed the " + document);
    }

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedSemaphore printers = DistributedSemaphore.builder(client, "/limits/printers")
                    .permits(8)
                    .build();
            CompletableFuture<String> printed = printers.withLockAsync(permit -> print("report"));
            System.out.println(printed.join());
        }
    }
}
