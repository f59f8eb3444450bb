package com.example.apps;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends welcome emails from a shared work queue. Each instance queues an email for every new customer, and sends
 * emails that any instance has queued. If an instance dies while it sends an email, another one gets that email again.
 *
 * <p>Needs {@code io.pinfold:pinfold-recipes-queue}. Run {@code ./pinfold app queue} in two terminals.
 */
public final class EmailWorker {
    private static final String QUEUE = "/apps/emails";
    private static final int CONCURRENT_EMAILS = 2;

    private EmailWorker() {}

    /**
     * Runs until the process is stopped.
     *
     * @param args optionally, the addresses of the servers
     * @throws InterruptedException if the main thread is interrupted
     */
    public static void main(String[] args) throws InterruptedException {
        PinfoldClient client = connect(args.length > 0 ? args[0] : "127.0.0.1:2181");
        WorkQueue<String> emails = WorkQueue.builder(client, QUEUE, Codec.TEXT)
                .maxDeliveries(5) // After five failed attempts, an email moves to emails.deadLetters().
                .interruptOnLoss() // Stops a handler whose email may have gone to another instance.
                .build();
        Consumption senders = emails.consume(CONCURRENT_EMAILS, EmailWorker::send);

        // Stop taking emails first. Closing the client then waits for those that are being sent.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            senders.close();
            emails.close();
            client.close();
        }));

        try {
            simulateSignUps(emails);
        } catch (ClientClosedException e) {
            // The process is shutting down.
        }
    }

    /** Returning acknowledges the email. If this method throws, the queue delivers the email again. */
    private static void send(Delivery<String> email) throws InterruptedException {
        log("Sending to " + email.item() + " (attempt " + email.count() + ") ...");
        // Your work goes here. Delivery is at least once, so give the mail service email.id() as an idempotency key.
        Thread.sleep(3000);
        log("Sent to " + email.item() + ".");
    }

    /** Stands in for the part of your application that produces work. */
    private static void simulateSignUps(WorkQueue<String> emails) throws InterruptedException {
        while (true) {
            String address = "customer" + ThreadLocalRandom.current().nextInt(100_000) + "@example.com";
            try {
                emails.put(address); // Waits through outages, and never adds the email twice.
                log("Queued an email to " + address + ".");
            } catch (OutcomeUnknownException e) {
                log("The email to " + address + " may not have been queued: " + e.getMessage());
            }
            Thread.sleep(3000);
        }
    }

    private static PinfoldClient connect(String servers) {
        // The short session timeout makes a takeover quick to watch. The default of 30 s survives longer pauses.
        PinfoldClient client = PinfoldClient.builder(servers)
                .sessionTimeout(Duration.ofSeconds(5))
                .build();
        try {
            client.awaitConnected(Duration.ofSeconds(5));
        } catch (ConnectionLostException e) {
            System.err.println(e.getMessage());
            System.err.println("Is a server running? Start one in another terminal with: ./pinfold server");
            System.exit(69);
        }
        log("Connected to " + servers + ". The PID of this process is "
                + ProcessHandle.current().pid() + ".");
        client.addSessionListener((session, state) -> log("The session is " + state + "."));
        return client;
    }

    private static void log(String message) {
        System.out.printf("%tT  %s%n", System.currentTimeMillis(), message);
    }
}
