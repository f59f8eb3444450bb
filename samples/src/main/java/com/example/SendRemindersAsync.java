package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Runs an asynchronous job once a day. */
public class SendRemindersAsync {
    /** Stands in for a call to an asynchronous service. */
    private static CompletableFuture<Void> sendReminders(long token) {
        return CompletableFuture.runAsync(() -> System.out.println("Sending reminders with token " + token));
    }

    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            JobGuard daily = JobGuard.builder(client, "/jobs/reminders")
                    .period(Duration.ofDays(1))
                    .build();
            CompletableFuture<Void> done = daily.tryBeginAsync().thenCompose(due -> {
                if (due.isEmpty()) {
                    return CompletableFuture.completedFuture(null); // already done, or running elsewhere
                }
                JobRun run = due.get();
                return CompletableFuture.completedFuture(run.fencingToken())
                        .thenCompose(SendRemindersAsync::sendReminders) // closes the run even if the call throws
                        .thenCompose(sent -> run.completeAsync()) // records the period as done
                        .whenComplete((result, failure) -> run.close());
            });
            done.join();
        }
    }
}
