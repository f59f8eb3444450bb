package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.DistributedCyclicBarrier;
import java.util.concurrent.CompletableFuture;

/** Waits at a cyclic barrier without blocking a thread. */
public class TrainTogetherAsync {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedCyclicBarrier rounds = DistributedCyclicBarrier.at(client, "/rounds/test", 3);
            CompletableFuture<Void> passed =
                    rounds.arrive().thenAccept(arrival -> System.out.println("Passed round " + arrival.round()));
            passed.join();
        }
    }
}
