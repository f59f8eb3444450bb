package com.example;

import io.pinfold.client.PinfoldClient;
import java.time.Duration;

public class ImportFeed {
    public static void main(String[] args) throws InterruptedException {
        Duration timeout = Duration.ofMinutes(1);
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                Checkpoint checkpoint =
                        Checkpoint.tryClaim(client, "/feeds/prices", timeout).orElseThrow()) {
            int first = checkpoint.position();
            for (int record = first; record < first + 3; record++) {
                System.out.println("Importing record " + record);
                checkpoint.save(record + 1);
            }
        }
    }
}
