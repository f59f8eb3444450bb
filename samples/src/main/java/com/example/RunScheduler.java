package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

public class RunScheduler {
    public static void main(String[] args) throws InterruptedException {
        BlockingQueue<String> jobs = new LinkedBlockingQueue<>(List.of("backup", "report"));
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                LeaderElection election = LeaderElection.at(client, "/services/scheduler/leader")) {
            // The body runs each time this process becomes the leader.
            election.run(leadership -> {
                while (!leadership.isOver()) {
                    String job = jobs.take(); // interrupted when the term ends
                    System.out.println("Starting " + job + " in term " + leadership.term());
                }
            });
        }
    }
}
