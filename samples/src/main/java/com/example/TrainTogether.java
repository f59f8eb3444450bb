package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.BrokenRoundException;
import io.pinfold.groups.DistributedCyclicBarrier;

public class TrainTogether {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedCyclicBarrier rounds = DistributedCyclicBarrier.at(client, "/rounds/train", 3);
            try {
                long round = rounds.await().round(); // waits until three processes are here
                System.out.println("All three finished round " + round);
            } catch (BrokenRoundException e) {
                System.out.println("A process left round " + e.round() + ". Repeat the step.");
            }
        }
    }
}
