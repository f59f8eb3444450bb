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
 * <p>It is a hash table whose chains run through the znodes, so each costs one reference here. It grows by linear hashing: each new
 * znode brings one new bucket, which takes its znodes from one other. So there is never a long pause, however many there are.
 *
 * <p>The hash depends on a random key. Otherwise a client could choose paths that all fall into one bucket.
 */
final class ZnodesByPath {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int PAGE_BITS = 10;
    private static final int PAGE_SIZE = 1 << PAGE_BITS;
    private static final int IN_PAGE = PAGE_SIZE - 1;
    private static final long KEY;
    private static final long FACTOR;

    static {
        SecureRandom random = new SecureRandom();
        KEY = random.nextLong();
        FACTOR = random.nextLong() | 1;
    }

    private @Nullable Znode[][] pages;
    private int buckets;
    /** The largest power of two that is not above the number of buckets. */
    private int whole;

    private int size;

    /** Creates an empty table that takes so many znodes before it grows. */
    ZnodesByPath(int capacity) {
        pages = new Znode[Math.max(1, (capacity + PAGE_SIZE - 1) / PAGE_SIZE)][PAGE_SIZE];
        buckets = pages.length * PAGE_SIZE;
        whole = Integer.highestOneBit(buckets);
    }

    int size() {
        return size;
    }

    @Nullable
    Znode get(String path) {
        byte[] encoded = path.getBytes(StandardCharsets.UTF_8);
        int hash = hash(encoded);
        int bucket = bucket(hash);
        Znode node = page(bucket)[bucket & IN_PAGE];
        while (node != null && (node.pathHash != hash || !node.isAt(encoded))) {
            node = node.nextInBucket;
        }
        return node;
    }

    /** Adds a znode, which must know its parent. Returns false if there is one with this path already. */
    boolean add(Znode node) {
        int bucket = bucket(node.pathHash);
        for (Znode at = page(bucket)[bucket & IN_PAGE]; at != null; at = at.nextInBucket) {
            if (at.pathHash == node.pathHash && at.hasSamePath(node)) {
                return false;
            }
        }
        link(node, bucket);
        size++;
        if (size > buckets) {
            grow();
        }
        return true;
    }

    void remove(Znode node) {
        int bucket = bucket(node.pathHash);
        @Nullable Znode[] page = page(bucket);
        Znode before = null;
        for (Znode at = page[bucket & IN_PAGE]; at != node; at = at.nextInBucket) {
            if (at == null) {
                throw new IllegalStateException("The table lacks " + node);
            }
            before = at;
        }
        if (before == null) {
            page[bucket & IN_PAGE] = node.nextInBucket;
        } else {
            before.nextInBucket = node.nextInBucket;
        }
        node.nextInBucket = null;
        size--;
    }

    /** Visits all znodes in no particular order; the visitor may detach them. */
    void forEach(Consumer<Znode> visitor) {
        for (int bucket = 0; bucket < buckets; bucket++) {
            Znode node = page(bucket)[bucket & IN_PAGE];
            while (node != null) {
                Znode next = node.nextInBucket;
                visitor.accept(node);
                node = next;
            }
        }
    }

    private void link(Znode node, int bucket) {
        @Nullable Znode[] page = page(bucket);
        node.nextInBucket = page[bucket & IN_PAGE];
        page[bucket & IN_PAGE] = node;
    }

    private @Nullable Znode[] page(int bucket) {
        return pages[bucket >>> PAGE_BITS];
    }

    private int bucket(int hash) {
        int bucket = hash & (2 * whole - 1);
        return bucket < buckets ? bucket : bucket - whole;
    }

    /** Adds a bucket, and moves there what belongs there now. */
    private void grow() {
        int page = buckets >>> PAGE_BITS;
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, 2 * page);
        }
        if ((buckets & IN_PAGE) == 0) {
            pages[page] = new Znode[PAGE_SIZE];
        }
        int divided = buckets - whole;
        buckets++;
        @Nullable Znode[] from = page(divided);
        Znode node = from[divided & IN_PAGE];
        from[divided & IN_PAGE] = null;
        while (node != null) {
            Znode next = node.nextInBucket;
            link(node, bucket(node.pathHash));
            node = next;
        }
        if (buckets == 2 * whole) {
            whole = buckets;
        }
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
