package io.pinfold.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;

/** Holds a lock while it queues each line of its input. At the end of the input, it takes all items and prints them. */
final class LockAndQueueMain {
    private LockAndQueueMain() {}

    public static void main(String[] args) throws InterruptedException {
        PrintStream out = System.out;
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (PinfoldClient client = PinfoldClient.builder(args[0])
                        .sessionTimeout(Duration.ofMinutes(5))
                        .build();
                WorkQueue<String> queue = WorkQueue.at(client, "/jobs", Codec.TEXT)) {
            DistributedLock.at(client, "/lock").withLock(lease -> {
                for (String line = readLine(in); line != null; line = readLine(in)) {
                    queue.put(line);
                    lease.ensureHeld();
                    out.println("queued " + line);
                }
            });
            StringBuilder taken = new StringBuilder("taken");
            while (queue.size() > 0) {
                Delivery<String> delivery = queue.take();
                taken.append(' ').append(delivery.item());
                delivery.ack();
            }
            out.println(taken + ".");
        }
    }

    private static String readLine(BufferedReader in) {
        try {
            return in.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
