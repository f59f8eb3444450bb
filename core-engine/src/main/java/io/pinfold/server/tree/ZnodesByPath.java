package io.pinfold.server.tree;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds znodes by their full path. Belongs to the {@link DataTree}.
 *
 * <p>It is a hash table whose chains consist of entry numbers, not of references. References at random places of a large table would
 * make the garbage collector do more work than the server itself; here, new znodes are stored next to each other.
 *
 * <p>It grows by linear hashing: each new entry brings one new bucket, which takes its entries from one other. So there is never a long
 * pause, however many there are. It does not shrink.
 *
 * <p>The hash depends on a random key. Otherwise a client could choose paths that all fall into one bucket.
 */
final class ZnodesByPath {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int PAGE_BITS = 10;
    private static final int PAGE_SIZE = 1 << PAGE_BITS;
    private static final int IN_PAGE = PAGE_SIZE - 1;
    /** The entry that ends a chain. It never holds a znode. */
    private static final int NONE = 0;

    private static final long KEY;
    private static final long FACTOR;

    static {
        SecureRandom random = new SecureRandom();
        KEY = random.nextLong();
        FACTOR = random.nextLong() | 1;
    }

    /** The first entry of each bucket. */
    private int[][] heads = new int[1][PAGE_SIZE];
    /** For each entry, the hash of its path in the high half, and the next entry of its chain in the low half. */
    private long[][] links = new long[1][PAGE_SIZE];

    private @Nullable Znode[][] znodes = new Znode[1][PAGE_SIZE];
    /** The number of buckets, which is also the number of entries. */
    private int capacity = 1;
    /** The first entry of the chain of unused ones. */
    private int free = NONE;

    private int size;

    int size() {
        return size;
    }

    @Nullable
    Znode get(String path) {
        byte[] encoded = path.getBytes(StandardCharsets.UTF_8);
        return find(encoded, hash(encoded));
    }

    private @Nullable Znode find(byte[] path, int hash) {
        for (int entry = head(bucket(hash)); entry != NONE; entry = next(entry)) {
            Znode node = hashOf(entry) == hash ? znode(entry) : null;
            if (node != null && node.isAt(path)) {
                return node;
            }
        }
        return null;
    }

    /** Adds a znode, which must know its parent. Returns false if there is one with this path already. */
    boolean add(String path, Znode node) {
        byte[] encoded = path.getBytes(StandardCharsets.UTF_8);
        int hash = hash(encoded);
        if (find(encoded, hash) != null) {
            return false;
        }
        if (free == NONE) {
            grow();
        }
        int entry = free;
        free = next(entry);
        setZnode(entry, node);
        prepend(entry, hash);
        size++;
        return true;
    }

    void remove(String path, Znode node) {
        int bucket = bucket(hash(path.getBytes(StandardCharsets.UTF_8)));
        int before = NONE;
        int entry = head(bucket);
        while (znode(entry) != node) {
            if (entry == NONE) {
                throw new IllegalStateException("The table lacks " + node);
            }
            before = entry;
            entry = next(entry);
        }
        if (before == NONE) {
            setHead(bucket, next(entry));
        } else {
            setLink(before, hashOf(before), next(entry));
        }
        setZnode(entry, null);
        setLink(entry, 0, free);
        free = entry;
        size--;
    }

    /** Visits all znodes in no particular order. */
    void forEach(Consumer<Znode> visitor) {
        for (int entry = 0; entry < capacity; entry++) {
            Znode node = znode(entry);
            if (node != null) {
                visitor.accept(node);
            }
        }
    }

    /** Adds a free entry and a bucket, which takes its share of one older bucket. */
    private void grow() {
        int page = capacity >>> PAGE_BITS;
        if (page == heads.length) {
            heads = Arrays.copyOf(heads, 2 * page);
            links = Arrays.copyOf(links, 2 * page);
            znodes = Arrays.copyOf(znodes, 2 * page);
        }
        if ((capacity & IN_PAGE) == 0) {
            heads[page] = new int[PAGE_SIZE];
            links[page] = new long[PAGE_SIZE];
            znodes[page] = new Znode[PAGE_SIZE];
        }
        int divided = capacity - Integer.highestOneBit(capacity);
        free = capacity++;
        int entry = head(divided);
        setHead(divided, NONE);
        while (entry != NONE) {
            int next = next(entry);
            prepend(entry, hashOf(entry));
            entry = next;
        }
    }

    private void prepend(int entry, int hash) {
        int bucket = bucket(hash);
        setLink(entry, hash, head(bucket));
        setHead(bucket, entry);
    }

    private int bucket(int hash) {
        int whole = Integer.highestOneBit(capacity);
        int bucket = hash & (2 * whole - 1);
        return bucket < capacity ? bucket : bucket - whole;
    }

    private int head(int bucket) {
        return heads[bucket >>> PAGE_BITS][bucket & IN_PAGE];
    }

    private void setHead(int bucket, int entry) {
        heads[bucket >>> PAGE_BITS][bucket & IN_PAGE] = entry;
    }

    private int hashOf(int entry) {
        return (int) (links[entry >>> PAGE_BITS][entry & IN_PAGE] >>> Integer.SIZE);
    }

    private int next(int entry) {
        return (int) links[entry >>> PAGE_BITS][entry & IN_PAGE];
    }

    private void setLink(int entry, int hash, int next) {
        links[entry >>> PAGE_BITS][entry & IN_PAGE] = (long) hash << Integer.SIZE | next;
    }

    private @Nullable Znode znode(int entry) {
        return znodes[entry >>> PAGE_BITS][entry & IN_PAGE];
    }

    private void setZnode(int entry, @Nullable Znode node) {
        znodes[entry >>> PAGE_BITS][entry & IN_PAGE] = node;
    }

    static int hash(byte[] path) {
        long hash = KEY ^ path.length;
        int at = 0;
        for (; at <= path.length - Long.BYTES; at += Long.BYTES) {
            hash = mix(hash ^ (long) LONG.get(path, at));
        }
        long rest = 0;
        for (; at < path.length; at++) {
            rest = rest << Byte.SIZE | path[at] & 0xff;
        }
        return (int) mix(hash ^ rest);
    }

    private static long mix(long value) {
        return Math.multiplyHigh(value, FACTOR) ^ value * FACTOR;
    }
}
