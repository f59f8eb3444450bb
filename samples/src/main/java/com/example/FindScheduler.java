package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.Leader;
import io.pinfold.election.LeaderObserver;
import java.time.Duration;
import java.util.Optional;

public class FindScheduler {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            try (LeaderObserver observer = LeaderObserver.at(client, "/services/scheduler/leader")) {
                Optional<Leader> leader = observer.awaitLeader(Duration.ofSeconds(10));
                System.out.println(leader.map(Leader::id).orElse("No process leads."));
            }
        }
    }
}
