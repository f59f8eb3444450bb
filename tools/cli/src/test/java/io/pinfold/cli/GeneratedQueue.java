package io.pinfold.cli;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A queue after random calls of the API, and what those calls imply about its items. It never looks at a znode. */
final class GeneratedQueue {
    private static final Duration HOUR = Duration.ofHours(1);

    /** An item that is in the queue. */
    static final class Expected {
        final String id;
        final @Nullable String key;
        String state;
        /** The number of its stored retry delays. */
        int failures;

        Expected(String id, @Nullable String key, String state) {
            this.id = id;
            this.key = key;
            this.state = state;
        }
    }

    final String path;
    /** By their IDs, in the order of their puts. */
    final Map<String, Expected> items = new LinkedHashMap<>();

    final Set<String> deadLetters = new HashSet<>();
    final boolean isPaused;

    private final Random random;
    private final WorkQueue<String> queue;
    private final List<Delivery<String>> held = new ArrayList<>();

    GeneratedQueue(PinfoldClient client, String path, Random random) throws InterruptedException {
        this.path = path;
        this.random = random;
        this.queue = WorkQueue.builder(client, path, Codec.TEXT)
                .bucketSize(1 + random.nextInt(5))
                .build();
        boolean mayHold = random.nextBoolean();
        put();
        for (int steps = random.nextInt(30); steps > 0; steps--) {
            int choice = random.nextInt(20);
            if (choice < 12) {
                put();
            } else if (choice < 19) {
                queue.tryTake().ifPresent(item -> settle(item, mayHold));
            } else {
                retryNow();
            }
        }
        this.isPaused = random.nextInt(8) == 0;
        if (isPaused) {
            queue.pause();
        }
    }

    private void put() throws InterruptedException {
        String key = random.nextInt(5) == 0 ? null : "key " + random.nextInt(3);
        Duration delay = List.of(Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ofMillis(1), HOUR)
                .get(random.nextInt(5));
        PutOptions options = PutOptions.DEFAULT.withKey(key).withDelay(delay).withPriority(random.nextInt(3));
        String id = queue.put("item", options).id();
        items.put(id, new Expected(id, key, delay.equals(HOUR) ? "delayed" : "waiting"));
    }

    private void settle(Delivery<String> delivery, boolean mayHold) {
        Expected item = items.get(delivery.id());
        int choice = random.nextInt(mayHold ? 6 : 4);
        if (choice == 0) {
            delivery.reject("failed");
            deadLetters.add(items.remove(item.id).id);
        } else if (choice < 4) {
            delivery.nack(HOUR);
            delivery.closeAsync().join(); // the claim ends when the delay is stored
            item.state = "delayed";
            item.failures++;
        } else {
            held.add(delivery);
            item.state = "held";
        }
    }

    private void retryNow() throws InterruptedException {
        queue.retryNow();
        for (Expected item : items.values()) {
            if (item.failures > 0 && item.state.equals("delayed")) {
                item.state = "waiting";
            }
        }
    }

    long count(String state) {
        return items.values().stream().filter(item -> item.state.equals(state)).count();
    }

    /** {@return the IDs of the waiting items that have no delayed item of their key before them} */
    Set<String> backlog() {
        Set<String> backlog = new HashSet<>();
        Set<String> delayedKeys = new HashSet<>();
        for (Expected item : items.values()) {
            if (item.state.equals("delayed") && item.key != null) {
                delayedKeys.add(item.key);
            } else if (item.state.equals("waiting") && !delayedKeys.contains(item.key)) {
                backlog.add(item.id);
            }
        }
        return backlog;
    }

    /** Finishes the held items, and ends a pause. {@return the IDs of all items that a new consumer can then take} */
    Set<String> drain(PinfoldClient consumer) throws InterruptedException {
        held.forEach(Delivery::ack);
        queue.resume();
        Set<String> taken = new HashSet<>();
        try (WorkQueue<String> fresh = WorkQueue.at(consumer, path, Codec.TEXT)) {
            for (Optional<Delivery<String>> next = fresh.tryTake(); next.isPresent(); next = fresh.tryTake()) {
                taken.add(next.get().id());
                next.get().ack();
            }
        }
        return taken;
    }
}
