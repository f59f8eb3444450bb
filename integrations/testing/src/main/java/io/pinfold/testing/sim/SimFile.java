package io.pinfold.testing.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/**
 * The bytes of one file, as programs read them and as a power failure leaves them. Of a sector that was written since
 * the last fsync, any version may survive. Confined to the simulation thread.
 */
final class SimFile {
    static final int SECTOR = 512;
    private static final int MOST_VERSIONS = 4;

    private byte[] bytes = {};
    private int size;
    private byte[] durable = {};
    private int durableSize;
    /** All versions of each sector that was written since the last fsync. */
    private final TreeMap<Integer, List<byte[]>> unforced = new TreeMap<>();

    /** Sectors that cannot be read until they are written again. */
    private final TreeSet<Integer> unreadable = new TreeSet<>();

    int size() {
        return size;
    }

    int read(int position, byte[] into, int offset, int length) throws IOException {
        int count = Math.max(0, Math.min(length, size - position));
        Integer bad = unreadable.ceiling(position / SECTOR);
        if (bad != null && bad * SECTOR < position + count) {
            throw new IOException("Input/output error");
        }
        System.arraycopy(bytes, position, into, offset, count);
        return count;
    }

    void write(int position, byte[] from) {
        grow(position + from.length);
        System.arraycopy(from, 0, bytes, position, from.length);
        for (int sector = position / SECTOR; sector * SECTOR < position + from.length; sector++) {
            List<byte[]> versions = unforced.computeIfAbsent(sector, s -> new ArrayList<>(2));
            if (versions.size() == MOST_VERSIONS) {
                versions.remove(0);
            }
            versions.add(Arrays.copyOfRange(bytes, sector * SECTOR, (sector + 1) * SECTOR));
            unreadable.remove(sector);
        }
    }

    void grow(int to) {
        if (to + SECTOR > bytes.length) {
            bytes = Arrays.copyOf(bytes, to + Math.max(to / 2, Math.min(to, 1 << 16)) + SECTOR);
        }
        size = Math.max(size, to);
    }

    void force() {
        if (durable.length < size) {
            durable = Arrays.copyOf(durable, bytes.length);
        }
        for (int sector : unforced.keySet()) {
            int start = sector * SECTOR;
            System.arraycopy(bytes, start, durable, start, Math.max(0, Math.min(SECTOR, size - start)));
        }
        unforced.clear();
        durableSize = size;
    }

    /** An fsync failed: the pages count as clean from now on, although they were not stored. */
    void forgetUnforced() {
        unforced.clear();
    }

    /** The power failed. */
    void losePower(PowerLossMode loss, IntUnaryOperator below) {
        int left = loss == PowerLossMode.ALL || loss == PowerLossMode.TORN && below.applyAsInt(2) == 0
                ? durableSize
                : size;
        byte[] image = Arrays.copyOf(durable, Math.max(left, durable.length));
        int kept = loss == PowerLossMode.TORN ? below.applyAsInt(3) : 0;
        for (var entry : unforced.entrySet()) {
            int start = entry.getKey() * SECTOR;
            List<byte[]> versions = entry.getValue();
            int choice = loss == PowerLossMode.ALL ? -1 : versions.size() - 1;
            if (loss == PowerLossMode.TORN && kept > 0) {
                choice = below.applyAsInt(versions.size() + 1) - 1;
            }
            if (choice >= 0 && start < left) {
                System.arraycopy(versions.get(choice), 0, image, start, Math.min(SECTOR, left - start));
            }
        }
        Arrays.fill(image, left, image.length, (byte) 0);
        bytes = Arrays.copyOf(image, image.length + SECTOR);
        size = left;
        durable = image;
        durableSize = left;
        unforced.clear();
    }

    /**
     * Flips stored bits: earlier writes have reached the disk by then, as on real systems within seconds. Damage to a
     * batch whose seal is not yet stored would look like a torn batch, which recovery cannot distinguish.
     */
    void rot(int position, int mask) {
        force();
        bytes[position] ^= (byte) mask;
        if (position < durable.length) {
            durable[position] ^= (byte) mask;
        }
    }

    /** Makes the sector at a position unreadable; earlier writes have reached the disk, as for {@link #rot}. */
    void loseSector(int position) {
        force();
        unreadable.add(position / SECTOR);
    }

    /** {@return a copy of the file after the loss of all data without an fsync} */
    SimFile durableCopy() {
        SimFile copy = new SimFile();
        copy.bytes = Arrays.copyOf(durable, Math.max(durable.length, durableSize) + SECTOR);
        copy.size = durableSize;
        copy.durable = copy.bytes.clone();
        copy.durableSize = durableSize;
        copy.unreadable.addAll(unreadable);
        return copy;
    }

    /** {@return an identical copy} */
    SimFile copy() {
        SimFile copy = new SimFile();
        copy.bytes = bytes.clone();
        copy.size = size;
        copy.durable = durable.clone();
        copy.durableSize = durableSize;
        copy.unreadable.addAll(unreadable);
        unforced.forEach((sector, versions) -> copy.unforced.put(sector, new ArrayList<>(versions)));
        return copy;
    }
}
