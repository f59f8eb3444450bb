package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.JobGuard;
import java.time.Period;
import java.time.ZonedDateTime;

public class CloseTheDay {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            ZonedDateTime first = ZonedDateTime.parse("2026-01-01T02:00+01:00[Europe/Berlin]");
            JobGuard nightly = JobGuard.builder(client, "/jobs/close-the-day")
                    .period(Period.ofDays(1), first) // each day at 02:00 in Berlin
                    .catchUp(3) // also runs up to three missed days
                    .build();
            closeDueDays(nightly); // schedule this in every process, for example once a minute
        }
    }

    static void closeDueDays(JobGuard nightly) {
        try {
            while (nightly.runIfDue(run -> System.out.println("Closing the day of " + run.slotBegin()))) {}
        } catch (RuntimeException e) { // a ScheduledExecutorService never repeats a task that has thrown
            System.err.println("The job failed, and the next call will try again: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
