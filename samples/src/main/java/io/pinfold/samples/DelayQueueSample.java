package io.pinfold.samples;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.Receipt;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/*
 * What it shows:   reminders in a queue: delivered when they are due, by priority, and without duplicates. One is rescheduled.
 * The guarantee:   no reminder is delivered before it is due by the leader's clock.
 * The failure:     the session of the process that set the reminders ends. They are delivered nevertheless.
 */
public final class DelayQueueSample {
    private static final Duration TOAST = Duration.ofSeconds(1);
    private static final Duration TEA = Duration.ofSeconds(2);

    private DelayQueueSample() {}

    /** Runs on the given servers ({@code host:port}), or on a server in this process. */
    public static void main(String[] args)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        BiConsumer<String, String> say = (who, what) -> System.out.println(who + ": " + what);
        if (args.length > 0) {
            say.accept("ok", run(args[0], PinfoldClient::close, say));
            return;
        }
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone())) {
            Consumer<PinfoldClient> endSession =
                    client -> server.expireSession(client.session().id());
            say.accept("ok", run(server.connectString(), endSession, say));
        }
    }

    static String run(String servers, Consumer<PinfoldClient> endSession, BiConsumer<String, String> say)
            throws InterruptedException, ExecutionException, TimeoutException {
        String path = "/samples/reminders";
        try (PinfoldClient ada =
                        PinfoldClient.builder(servers).closeAtShutdown().build();
                PinfoldClient bob = PinfoldClient.connect(servers);
                WorkQueue<String> adas = WorkQueue.at(ada, path, Codec.TEXT);
                WorkQueue<String> bobs = WorkQueue.at(bob, path, Codec.TEXT)) {
            ada.awaitConnected(Duration.ofSeconds(5)); // put() would wait for a server without a limit
            long start = System.nanoTime();
            adas.put("water the plants");
            adas.put("the house is on fire", PutOptions.DEFAULT.withPriority(0));
            PutOptions once = PutOptions.DEFAULT.withDedupKey("dentist");
            Receipt first = adas.put("call the dentist", once);
            Receipt second = adas.put("call the dentist", once);
            String outcome = second.duplicate() ? "refused" : "there";
            say.accept("ada", "sets reminders, one of them twice: the second one is " + outcome);
            check(second.id().equals(first.id()), "a key allows only one reminder");
            adas.put("the toast is ready", PutOptions.DEFAULT.withDelay(TOAST));
            PutOptions tea = PutOptions.DEFAULT.withKey("tea");
            adas.replace("the tea is cold", tea.withDelay(Duration.ofHours(1)));
            adas.replace("the tea is ready", tea.withDelay(TEA)); // the last call for a key wins
            say.accept("ada", "sets two more for later, and moves the one for the tea to an earlier time");

            say.accept("fault", "ada's session ends");
            endSession.accept(ada);

            expect(bobs, "the house is on fire", start, say);
            expect(bobs, "water the plants", start, say);
            expect(bobs, "call the dentist", start, say);
            expect(bobs, "the toast is ready", start, say);
            check(millisSince(start) >= TOAST.toMillis(), "no reminder is delivered before it is due");
            expect(bobs, "the tea is ready", start, say);
            check(millisSince(start) >= TEA.toMillis(), "no reminder is delivered before it is due");
        }
        return "five reminders, by priority and on time.";
    }

    private static void expect(WorkQueue<String> queue, String what, long start, BiConsumer<String, String> say)
            throws InterruptedException {
        try (Delivery<String> reminder = queue.take()) {
            say.accept("bob", "after " + millisSince(start) + " ms: " + reminder.item());
            check(reminder.item().equals(what), "ordered by priority, then by arrival; expected: " + what);
            reminder.ack();
        }
    }

    private static long millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    private static void check(boolean holds, String promise) {
        if (!holds) {
            throw new AssertionError(promise);
        }
    }
}
