package io.pinfold.queue;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Stat;
import io.pinfold.queue.format.QueueNames;
import io.pinfold.testing.scene.OnServers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Listing a queue, and operating on one of its keys, on both servers. */
@OnServers
class KeyItemsTest extends QueueContract {
    /** The names of items have this key itself, but only a hash of the other one. */
    private static final String PLAIN = "47";

    private static final String HASHED = "customer:47";

    @Test
    void retriedLetterGoesBehindItsKeyAndOtherKeysStay() throws Exception {
        fill();

        assertEquals(1, queue.itemsOf(HASHED).retryDeadLetters());
        assertEquals(1, queue.itemsOf(HASHED).retryNow());

        assertEquals(List.of("failing customer:47", "behind customer:47", "dead customer:47"), drain(theirs));
        assertEquals(List.of("failing 47", "behind 47"), items(queue.list()));
        assertEquals(List.of("dead 47"), items(queue.deadLetters().list()));
    }

    @Test
    void purgeRemovesOnlyOneKey() throws Exception {
        fill();
        queue.put("dead without a key");
        next(theirs).reject("gone");
        queue.put("without a key");

        assertEquals(
                0, queue.itemsOf("").purge() + queue.deadLetters().itemsOf("").purge());
        assertEquals(0, queue.itemsOf(PLAIN).purge(Duration.ofDays(1)));
        assertEquals(2, queue.itemsOf(PLAIN).purge());
        assertEquals(1, queue.deadLetters().itemsOf(PLAIN).purge());

        assertEquals(List.of("failing customer:47", "behind customer:47", "without a key"), items(queue.list()));
        assertEquals(
                List.of("dead customer:47", "dead without a key"),
                items(queue.deadLetters().list()));
    }

    @Test
    void listingShowsTheStateAndClaimsNothing() throws Exception {
        fill();
        Optional<Stat> claims = other.exists(QueueNames.claims(path));

        List<QueuedItem<String>> items = queue.itemsOf(HASHED).list().toList();
        List<QueuedItem<String>> letters =
                queue.deadLetters().itemsOf(HASHED).list().toList();

        assertEquals(List.of("failing customer:47", "behind customer:47"), items(items.stream()));
        assertTrue(items.get(0).dueAt().isAfter(items.get(0).putAt().plus(Duration.ofMinutes(50))));
        assertEquals(items.get(1).putAt(), items.get(1).dueAt());
        assertEquals(List.of("dead customer:47"), items(letters.stream()));
        assertEquals(Optional.of(HASHED), letters.get(0).key());
        assertEquals(Optional.of("gone"), letters.get(0).reason());
        assertEquals(claims, other.exists(QueueNames.claims(path)));
    }

    @Test
    void listingKeepsTheOrderAcrossBatches() throws Exception {
        List<String> all = IntStream.range(0, 70)
                .mapToObj(i -> i + (i % 30 == 0 ? "x".repeat(200_000) : ""))
                .toList();
        queue.putAll(all);

        assertEquals(all, items(queue.list()));
    }

    @Test
    void missingQueueIsEmptyAndCuratorsFormatsAreRefused() {
        WorkQueue<String> flat = on(client, builder -> builder.curator(CuratorQueueKind.ID, path + "-locks"));

        assertThrows(UnsupportedOperationException.class, () -> flat.itemsOf(PLAIN));
        assertThrows(UnsupportedOperationException.class, flat::list);
        assertEquals(List.of(), items(queue.list()));
        assertTrue(other.exists(path).isEmpty());
    }

    /** Gives each key a dead letter, an item that waits for its retry, and an item behind that one. */
    private void fill() throws InterruptedException {
        for (String key : List.of(PLAIN, HASHED)) {
            PutOptions options = PutOptions.DEFAULT.withKey(key);
            queue.put("dead " + key, options);
            next(theirs).reject("gone");
            queue.put("failing " + key, options);
            next(theirs).nack(Duration.ofHours(1));
            queue.put("behind " + key, options);
        }
        await().until(() -> queue.inspect().delayed() == 2);
    }

    private static List<String> items(Stream<QueuedItem<String>> listing) {
        return listing.map(QueuedItem::item).toList();
    }
}
