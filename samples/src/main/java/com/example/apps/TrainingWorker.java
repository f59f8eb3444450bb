package com.example.apps;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.groups.BrokenRoundException;
import io.pinfold.groups.DistributedCyclicBarrier;
import io.pinfold.groups.Group;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Trains a model in parallel. The workers find each other in a group and divide the shards of the data among
 * themselves. After each step they wait at a barrier, so that none runs ahead. When a worker joins or dies, the shards
 * are divided again.
 *
 * <p>Two workers can briefly see different members and process the same shard, which is harmless here. If a shard must
 * never have two owners, use a {@link io.pinfold.groups.Partitioner}.
 *
 * <p>Needs {@code io.pinfold:pinfold-recipes-groups}. Run {@code ./pinfold app groups} in two terminals.
 */
public final class TrainingWorker {
    private static final String GROUP = "/apps/training/workers";
    private static final String BARRIERS = "/apps/training/barriers";
    private static final int SHARDS = 6;

    /** Longer than a step takes, so that only a missing worker causes a timeout. */
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);

    private final PinfoldClient client;
    private final Group<String> group;
    private final String id = "worker-" + UUID.randomUUID().toString().substring(0, 8);

    private TrainingWorker(PinfoldClient client, Group<String> group) {
        this.client = client;
        this.group = group;
    }

    /**
     * Runs until the process is stopped.
     *
     * @param args optionally, the addresses of the servers
     * @throws InterruptedException if the main thread is interrupted
     */
    public static void main(String[] args) throws InterruptedException {
        PinfoldClient client = connect(args.length > 0 ? args[0] : "127.0.0.1:2181");
        try (Group<String> group = Group.at(client, GROUP, Codec.TEXT)) {
            new TrainingWorker(client, group).run();
        } catch (ClientClosedException e) {
            // The process is shutting down. Closing the client has removed this worker from the group.
        }
    }

    private void run() throws InterruptedException {
        // The membership lasts until the client is closed. If the session expires, the worker rejoins by itself.
        group.join(id, "PID " + ProcessHandle.current().pid());
        log("Joined as " + id + ".");
        group.onChange(change -> log("The workers are " + change.members().ids() + "."));
        while (true) {
            List<String> workers = List.copyOf(group.members().ids()); // Sorted, so all workers agree on the order.
            if (workers.contains(id)) {
                train(workers.indexOf(id), workers.size());
                awaitOthers(workers.size());
            } else {
                Thread.sleep(200); // This worker is joining, or rejoining with a new session.
            }
        }
    }

    private static void train(int position, int workerCount) throws InterruptedException {
        List<Integer> shards = IntStream.range(0, SHARDS)
                .filter(shard -> shard % workerCount == position)
                .boxed()
                .toList();
        log("Training on shards " + shards + " ...");
        Thread.sleep(500L * shards.size()); // Your work goes here.
    }

    private void awaitOthers(int workerCount) throws InterruptedException {
        // A barrier has a fixed number of parties, so there is one for each size of the group.
        DistributedCyclicBarrier barrier =
                DistributedCyclicBarrier.at(client, BARRIERS + "/" + workerCount, workerCount);
        try {
            if (barrier.await(BARRIER_TIMEOUT).isPresent()) {
                log("Step finished. Workers at the barrier: " + workerCount + ".");
            } else {
                log("A worker did not reach the barrier in time. Repeating the step.");
            }
        } catch (BrokenRoundException | ConnectionLostException e) {
            log("The step was not completed. Repeating it: " + e.getMessage());
        }
    }

    private static PinfoldClient connect(String servers) {
        // The short session timeout makes a takeover quick to watch. The default of 30 s survives longer pauses.
        PinfoldClient client = PinfoldClient.builder(servers)
                .sessionTimeout(Duration.ofSeconds(5))
                .closeAtShutdown()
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
