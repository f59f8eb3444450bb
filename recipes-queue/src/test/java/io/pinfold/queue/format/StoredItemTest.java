package io.pinfold.queue.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pinfold.Stat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoredItemTest {
    private static final long CREATED = 5_000;
    private static final String NOTE = "delivery 3 failed (put at 42): down";
    private static final Item PLAIN = item(0);
    private static final Item DATED = item(9_000);

    @Test
    void retryHasTheTimeOfThePutAndAllDeliveries() {
        // Three claims have ended, of which one does not count, and a fourth is held.
        StoredItem item = new StoredItem(DATED, stat(1, 7, 1), () -> data(0, NOTE));

        assertEquals(Optional.of(new RetryNote(6, 42, "down")), item.retry());
        assertEquals(List.of(true, 42L, "", "hi"), List.of(item.isHeld(), item.putMillis(), item.reason(), text(item)));
    }

    @Test
    void deadLetterThatHasKeptItsNoteIsNoRetry() {
        StoredItem letter = new StoredItem(DATED, stat(0, 0, 0), () -> data(1, NOTE));

        assertEquals(Optional.empty(), letter.retry());
        assertEquals(List.of(CREATED, NOTE), List.of(letter.putMillis(), letter.reason()));
    }

    @Test
    void itemWithoutADueTimeIsCountedWithoutItsData() {
        StoredItem item = new StoredItem(PLAIN, stat(0, 0, 0), () -> fail("The data was fetched"));

        assertEquals(List.of(false, CREATED, Optional.empty()), List.of(item.isHeld(), item.putMillis(), item.retry()));
    }

    @Test
    void payloadIsNotCopied() {
        byte[] data = data(0, NOTE);
        StoredItem item = new StoredItem(DATED, stat(0, 0, 0), () -> data);
        assertEquals("hi", text(item));

        data[data.length - 1] = 'o';

        assertEquals("ho", text(item));
    }

    @Test
    void dataThatCannotBeDecodedIsThePayload() {
        byte[] data = data(1, "no address in K\u00f6ln");
        assertEquals("no address in K\u00f6ln", new StoredItem(DATED, stat(0, 0, 0), () -> data).reason());

        for (int length = 0; length < data.length - "hi".length(); length++) {
            byte[] cut = Arrays.copyOf(data, length);
            StoredItem item = new StoredItem(DATED, stat(0, 0, 0), () -> cut);
            assertEquals(
                    List.of("", CREATED, ByteBuffer.wrap(cut)),
                    List.of(item.reason(), item.putMillis(), item.payload()));
        }
        assertEquals("", text(new StoredItem(DATED, stat(0, 0, 0), () -> null)));
        assertEquals("{}", text(new StoredItem(DATED, stat(0, 0, 0), () -> "{}".getBytes(UTF_8))));
    }

    @Test
    void purgeLeavesItemsThatAreHeldOrWereDueLater() {
        assertTrue(StoredItem.isPurged(PLAIN, stat(0, 0, 0), CREATED));
        assertFalse(StoredItem.isPurged(PLAIN, stat(0, 0, 0), CREATED - 1));
        assertTrue(StoredItem.isPurged(DATED, stat(0, 0, 0), DATED.due()));
        assertFalse(StoredItem.isPurged(DATED, stat(0, 0, 0), DATED.due() - 1));
        assertFalse(StoredItem.isPurged(PLAIN, stat(0, 1, 1), Long.MAX_VALUE));
    }

    private static Item item(long due) {
        return new Item(0, 500, due, "=shop", "c1b8db52-596b-43cd-a142-6d346728a612", 0);
    }

    private static Stat stat(int version, int cversion, int children) {
        return new Stat(1, 1, CREATED, CREATED, version, cversion, 0, 0, 0, children, 1);
    }

    private static byte[] data(int deaths, String reason) {
        return new Envelope("shop", null, deaths, reason, "hi".getBytes(UTF_8)).toBytes();
    }

    private static String text(StoredItem item) {
        return UTF_8.decode(item.payload()).toString();
    }
}
