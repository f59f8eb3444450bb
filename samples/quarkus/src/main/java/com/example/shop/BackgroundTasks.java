package com.example.shop;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.WorkQueue;
import io.quarkus.logging.Log;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.Scheduled.ConcurrentExecution;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;

/** A queue consumer, a job and a task for the leader. Closing the client ends all three. */
@Singleton
public class BackgroundTasks {
    final WorkQueue<String> shipments;
    final LeaderElection election;
    private final JobGuard report;
    private final LeasedTransactions transactions;
    private final Shop shop;

    BackgroundTasks(PinfoldClient client, LeasedTransactions transactions, Shop shop) {
        this.shipments = WorkQueue.at(client, "/shop/shipments", Codec.TEXT);
        this.election = LeaderElection.at(client, "/shop/leader");
        this.report = JobGuard.builder(client, "/shop/jobs/report")
                .period(Duration.ofSeconds(5))
                .build();
        this.transactions = transactions;
        this.shop = shop;
    }

    /** A producer method would not start anything, because Quarkus calls it only if its bean is injected. */
    void start(@Observes StartupEvent event) {
        election.start();
        shipments.consume(4, delivery -> transactions.run(delivery, () -> shop.ship(delivery.item())));
    }

    /** Every instance asks once per second, and one of them writes the report of each period. */
    @Scheduled(every = "1s", concurrentExecution = ConcurrentExecution.SKIP)
    void report() throws InterruptedException {
        transactions.runIfDue(report, run -> shop.reportSales(run.slot()));
    }

    @Scheduled(every = "1m")
    void logBacklog() {
        if (election.hasLeadership()) {
            Log.infof("%d orders are waiting to be shipped", shipments.size());
        }
    }
}
