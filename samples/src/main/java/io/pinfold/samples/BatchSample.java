package io.pinfold.samples;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/*
 * What it shows:   a consumer that writes events to an index, up to a hundred with each call.
 * The guarantee:   an item that is delivered again comes alone, so a bad item takes no other one to the dead letters.
 * The failure:     the index refuses every call that contains one malformed event.
 */
public final class BatchSample {
    private static final int EVENTS = 300;
    private static final String MALFORMED = "event 142";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Stands for a search index. Writing an event again changes nothing. */
    private static final class Index {
        private final Set<String> documents = ConcurrentHashMap.newKeySet();
        private final CountDownLatch missing = new CountDownLatch(EVENTS - 1);
        private final BiConsumer<String, String> say;

        Index(BiConsumer<String, String> say) {
            this.say = say;
        }

        void write(List<Delivery<String>> batch) throws IOException {
            if (batch.stream().anyMatch(event -> event.item().equals(MALFORMED))) {
                say.accept("fault", "the index refuses " + MALFORMED + ", in a batch of " + batch.size());
                throw new IOException("Cannot index " + MALFORMED);
            }
            if (batch.size() > 1) {
                say.accept("index", "writes " + batch.size() + " events with one call");
            }
            batch.stream().filter(event -> documents.add(event.id())).forEach(event -> missing.countDown());
        }
    }

    private BatchSample() {}

    /** Runs on the given servers ({@code host:port}), or on a server in this process. */
    public static void main(String[] args) throws IOException, InterruptedException {
        BiConsumer<String, String> say = (who, what) -> System.out.println(who + ": " + what);
        if (args.length > 0) {
            say.accept("ok", run(args[0], say));
            return;
        }
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone())) {
            say.accept("ok", run(server.connectString(), say));
        }
    }

    static String run(String servers, BiConsumer<String, String> say) throws InterruptedException {
        try (PinfoldClient client =
                        PinfoldClient.builder(servers).closeAtShutdown().build();
                WorkQueue<String> events = WorkQueue.builder(client, "/samples/events", Codec.TEXT)
                        .maxDeliveries(2)
                        .build()) {
            client.awaitConnected(Duration.ofSeconds(5)); // putAll() would wait for a server without a limit
            events.putAll(IntStream.range(0, EVENTS).mapToObj(i -> "event " + i).toList());
            say.accept("shop", "puts " + EVENTS + " events");

            Index index = new Index(say);
            Consumption indexer = events.consumeBatches(4, 100, batch -> index.write(batch));
            try (indexer;
                    Delivery<String> letter = events.deadLetters().take(TIMEOUT).orElseThrow()) {
                say.accept("operator", "finds the dead letter " + letter.item());
                check(letter.item().equals(MALFORMED), "only the malformed event becomes a dead letter");
                letter.ack();
                check(index.missing.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "all other events are indexed");
            }
        }
        return (EVENTS - 1) + " events were indexed, and the malformed one became the only dead letter.";
    }

    private static void check(boolean holds, String promise) {
        if (!holds) {
            throw new AssertionError(promise);
        }
    }
}
