package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Takes part in an election without a dedicated thread. */
public class RunSchedulerAsync {
    public static void main(String[] args) throws InterruptedException, ExecutionException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                LeaderElection election = LeaderElection.at(client, "/services/scheduler/leader")) {
            CompletableFuture<Void> campaign = election.runAsync(leadership -> {
                System.out.println("Starting the scheduler in term " + leadership.term());
                // This process leads until the returned stage completes.
                return leadership.ended().thenRun(() -> System.out.println("Stopping the scheduler"));
            });
            campaign.get(); // until the thread is interrupted
        }
    }
}
