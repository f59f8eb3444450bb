package io.pinfold.server.consensus;

/** A set of well-mixed 64-bit hashes with open addressing. Millions of boxed values would not fit into the heap of a test. */
final class FingerprintSet {
    private long[] slots = new long[1 << 10];
    private int size;

    int size() {
        return size;
    }

    /** {@return whether the hash is new} */
    boolean add(long hash) {
        if (2 * size > slots.length) {
            long[] old = slots;
            slots = new long[2 * old.length];
            for (long kept : old) {
                if (kept != 0) {
                    slots[find(kept)] = kept;
                }
            }
        }
        long key = hash == 0 ? 1 : hash; // 0 marks a free slot
        int slot = find(key);
        if (slots[slot] == key) {
            return false;
        }
        slots[slot] = key;
        size++;
        return true;
    }

    private int find(long key) {
        int slot = (int) key & (slots.length - 1);
        while (slots[slot] != 0 && slots[slot] != key) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }
}
