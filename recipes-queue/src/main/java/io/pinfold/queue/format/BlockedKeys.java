package io.pinfold.queue.format;

import java.util.HashMap;
import java.util.Map;

/**
 * Finds the items that wait behind a delayed item of their key. The items of a key are delivered in order, so no consumer can
 * take them, and they are no backlog. It makes no difference whether a put or a stored retry has set the delay.
 *
 * <p>First {@linkplain #add add} all items, in any order, and then ask about each. Not thread-safe.
 */
public final class BlockedKeys {
    /** Limits the memory to about 10 MB. A queue is not meant to have more items, and further keys hold up nothing. */
    private static final int MAX_KEYS = 100_000;

    private record EndedDelay(long position, long endMillis) {}

    private final long nowMillis;
    /** For the hash of each key, the position of its first item that is not due. */
    private final Map<Long, Long> delays = new HashMap<>();
    /** For the hash of each key, its first item whose delay is over. */
    private final Map<Long, EndedDelay> endedDelays = new HashMap<>();

    /** Creates an empty set for a time by the leader's clock. */
    public BlockedKeys(long nowMillis) {
        this.nowMillis = nowMillis;
    }

    /** {@return whether an item can have an effect on others} The rest need not be added. */
    public static boolean canBlock(Item item) {
        return item.hasKey() && item.hasDueTime();
    }

    /**
     * Adds an item.
     *
     * @param dueMillis the result of {@link StoredItem#dueMillis}; the due time in the name is enough for {@link #isBlocked}
     */
    public void add(Item item, long dueMillis) {
        if (!canBlock(item)) {
            return;
        }
        Long key = hashOfKey(item);
        boolean hasRoom = delays.size() + endedDelays.size() < MAX_KEYS;
        if (item.isDelayedAt(nowMillis)) {
            Long first = delays.get(key);
            if (first == null ? hasRoom : item.position() < first) {
                delays.put(key, item.position());
            }
        } else {
            EndedDelay first = endedDelays.get(key);
            if (first == null ? hasRoom : item.position() < first.position()) {
                endedDelays.put(key, new EndedDelay(item.position(), dueMillis));
            }
        }
    }

    /** {@return whether an item is due, but an earlier item of its key is not} */
    public boolean isBlocked(Item item) {
        Long first = item.hasKey() && !item.isDelayedAt(nowMillis) ? delays.get(hashOfKey(item)) : null;
        return first != null && first < item.position();
    }

    /**
     * {@return since when an item that is not blocked has been waiting for a consumer} Otherwise, the items behind an hour's
     * delay would look like an hour's backlog as soon as that delay ends.
     *
     * @param dueMillis the result of {@link StoredItem#dueMillis}
     */
    public long waitingSinceMillis(Item item, long dueMillis) {
        EndedDelay first = item.hasKey() && !endedDelays.isEmpty() ? endedDelays.get(hashOfKey(item)) : null;
        return first != null && first.position() < item.position() ? Math.max(dueMillis, first.endMillis()) : dueMillis;
    }

    /** The 64-bit FNV-1a hash needs less of a server's heap than the key, and is long enough for this number of keys. */
    private static long hashOfKey(Item item) {
        String token = item.keyToken();
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < token.length(); i++) {
            hash = (hash ^ token.charAt(i)) * 0x100000001b3L;
        }
        return hash;
    }
}
