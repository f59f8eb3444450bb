package com.example.apps;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.LeaderObserver;
import io.pinfold.election.Leadership;
import java.time.Duration;

/**
 * A scheduler with hot standbys. Only the elected leader triggers jobs. When the leader stops, crashes or loses its
 * session, the next instance takes over, and a former leader that is still alive becomes a standby.
 *
 * <p>Needs {@code io.pinfold:pinfold-recipes-election}. Run {@code ./pinfold app election} in two terminals.
 */
public final class JobScheduler {
    private static final String ELECTION = "/apps/scheduler/leader";
    private static final Duration JOB_INTERVAL = Duration.ofSeconds(2);

    private JobScheduler() {}

    /**
     * Runs until the process is stopped.
     *
     * @param args optionally, the addresses of the servers
     * @throws InterruptedException if the main thread is interrupted
     */
    public static void main(String[] args) throws InterruptedException {
        PinfoldClient client = connect(args.length > 0 ? args[0] : "127.0.0.1:2181");
        LeaderElection election = LeaderElection.builder(client, ELECTION)
                .onTermEnd(end -> log("No longer the leader: " + end.reason() + "."))
                .build();
        // The observer is optional. It lets a standby report who is in charge, as host/PID.
        LeaderObserver observer = LeaderObserver.at(client, ELECTION);
        observer.onChange(leader -> leader.ifPresent(current -> log("The leader is " + current.id() + ".")));

        // Closing the election stops the leader's work before it lets a standby take over.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            observer.close();
            election.close();
            client.close();
        }));

        try {
            log("Standing by until this process is elected.");
            election.run(JobScheduler::lead); // Campaigns again after each term, until the election is closed.
        } catch (ClientClosedException e) {
            // The process is shutting down.
        }
    }

    /** Runs once for each term, and is interrupted when the term ends. */
    private static void lead(Leadership leadership) throws InterruptedException {
        log("Elected. This process now triggers the jobs.");
        while (!leadership.isOver()) {
            // While the connection is down, the term may still survive, but no new job should start.
            if (leadership.isHeld()) {
                // Your work goes here. Pass the term along, so that other systems can reject a former leader.
                log("Triggering the cleanup job in term " + leadership.term() + ".");
            }
            Thread.sleep(JOB_INTERVAL.toMillis());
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
