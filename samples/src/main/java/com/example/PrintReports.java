package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.locks.Permits;

public class PrintReports {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedSemaphore printers = DistributedSemaphore.builder(client, "/limits/printers")
                    .permits(8)
                    .build();
            try (Permits one = printers.acquire()) {
                System.out.println("Printing a report on " + one.count() + " printer");
            }
            try (Permits three = printers.acquire(3)) { // all three or none
                System.out.println("Printing a book on " + three.count() + " printers");
            }
        }
    }
}
