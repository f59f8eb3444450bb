package com.example.apps;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.CreateMode;
import io.pinfold.LeaseLostException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import java.time.Duration;
import java.util.Objects;

/**
 * Issues invoices with consecutive numbers. Any number of instances can run: a lock makes them take turns, so no number
 * is used twice or skipped. If an instance dies while it writes an invoice, the next one writes that invoice instead.
 *
 * <p>Needs {@code io.pinfold:pinfold-recipes-locks}. Run {@code ./pinfold app locks} in two terminals.
 */
public final class InvoiceService {
    private static final String LOCK = "/apps/invoices/lock";
    private static final String LAST_NUMBER = "/apps/invoices/last-number";

    private final PinfoldClient client;

    private InvoiceService(PinfoldClient client) {
        this.client = client;
    }

    /**
     * Runs until the process is stopped.
     *
     * @param args optionally, the addresses of the servers
     * @throws InterruptedException if the main thread is interrupted
     */
    public static void main(String[] args) throws InterruptedException {
        PinfoldClient client = connect(args.length > 0 ? args[0] : "127.0.0.1:2181");
        // Closing the client lets the current invoice finish, and then releases the lock.
        Runtime.getRuntime().addShutdownHook(new Thread(client::close));
        try {
            new InvoiceService(client).run();
        } catch (ClientClosedException e) {
            // The process is shutting down.
        }
    }

    private void run() throws InterruptedException {
        DistributedLock lock = DistributedLock.at(client, LOCK);
        while (true) {
            try {
                log("Waiting for the lock.");
                lock.withLock(this::issueInvoice);
            } catch (LeaseLostException e) {
                log("Lost the lock. The next holder continues from the last stored number.");
            } catch (ConnectionLostException | OperationTimeoutException | OutcomeUnknownException e) {
                // Trying again is safe, because each attempt starts by reading the last stored number.
                log("Will try again: " + e.getMessage());
            }
        }
    }

    /** Runs under the lock, and is interrupted if the lock is lost. */
    private void issueInvoice(Lease lease) throws InterruptedException {
        // The server rejects these writes unless this process still holds the lock, even after a long pause.
        // To protect a database in the same way, send lease.fencingToken() with each update.
        GuardedWrites writes = GuardedWrites.under(client, lease);
        if (client.exists(LAST_NUMBER).isEmpty()) {
            writes.create(LAST_NUMBER, Codec.INT_TEXT.encode(0), CreateMode.PERSISTENT);
        }
        Node last = client.get(LAST_NUMBER);
        int number = Codec.INT_TEXT.decode(Objects.requireNonNull(last.data())) + 1;

        log("Writing invoice " + number + " ...");
        Thread.sleep(2000); // Your work goes here.

        writes.set(LAST_NUMBER, Codec.INT_TEXT.encode(number), last.version());
        log("Issued invoice " + number + ".");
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
