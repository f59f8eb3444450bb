package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of the newest log file after a crash, and up to which zxid everything was forced; {@link LogRecovery} explains why
 * that matters. Confined to the thread that opens the storage.
 *
 * <p>Each record, identifier and seal counts, whatever is damaged around it. The checksum contains a secret, so no client's data can
 * pass for one of them.
 */
final class SegmentScan {
    private static final int CHUNK = 1 << 20;
    private static final byte[] ZEROS = new byte[4096];

    /** Stands behind the last record that can be read with everything before it. */
    final RecordReader records;

    final SegmentHeader header;
    private final long fileBytes;

    private long forcedZxid;
    private long seenZxid;
    private long damagedZxid = Long.MAX_VALUE;
    private boolean rolled;
    private boolean residue;
    private int slots;
    private long resyncBudget;

    /** Reads the whole file. */
    SegmentScan(RecordReader records) throws IOException {
        this.records = records;
        this.header = records.header;
        this.fileBytes = records.file.size();
        this.resyncBudget = 2L * header.size();
        while (records.next() != null) {
            // the reader keeps what is needed
        }
        forcedZxid = records.forcedZxid();
        seenZxid = records.zxid();
        scanBeyondRecords();
    }

    private void scanBeyondRecords() throws IOException {
        // Identifiers are aligned, because they are written from the end of the file.
        int from = records.position() & -RecordFormat.SLOT;
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK, Math.max(0, header.size() - from)));
        for (int start = from; start < header.size(); start += CHUNK) {
            chunk.clear().limit(Math.min(CHUNK, header.size() - start));
            records.file.read(start, chunk);
            chunk.flip();
            for (int at = 0; at < chunk.limit(); at += ZEROS.length) {
                int end = Math.min(at + ZEROS.length, chunk.limit());
                if (!isZero(chunk, at, end)) {
                    scanWords(chunk, at, end, start);
                }
            }
        }
    }

    /** Most of a file was never written; to check it word by word takes long. */
    private static boolean isZero(ByteBuffer chunk, int from, int to) {
        return Arrays.mismatch(chunk.array(), from, to, ZEROS, 0, to - from) < 0;
    }

    private void scanWords(ByteBuffer chunk, int from, int to, int start) throws IOException {
        for (int at = from; at + RecordFormat.SLOT <= to; at += RecordFormat.SLOT) {
            scanSlot(chunk, at, start + at);
        }
    }

    private void scanSlot(ByteBuffer chunk, int at, int position) throws IOException {
        boolean isSlot = false;
        for (int word = 0; word < RecordFormat.SLOT; word += 8) {
            if (position + word < records.position() || chunk.getLong(at + word) == 0) {
                continue;
            }
            isSlot = isSlot || takeSlot(records.format.readSlot(chunk, at));
            if (!isSlot) {
                residue = true;
                takeRecord(position + word);
            }
        }
    }

    private boolean takeSlot(RecordFormat.@Nullable Slot slot) {
        if (slot == null) {
            return false;
        }
        forcedZxid = Math.max(forcedZxid, slot.forcedZxid());
        seenZxid = Math.max(seenZxid, slot.zxid());
        if (!slot.isSeal()) {
            slots++;
            see(slot.zxid());
        } else if (slot.length() == RecordFormat.ROLLED) {
            rolled = true;
        }
        return true;
    }

    private void see(long zxid) {
        seenZxid = Math.max(seenZxid, zxid);
        if (zxid > records.zxid()) {
            damagedZxid = Math.min(damagedZxid, zxid);
        }
    }

    /** Looks for a record that survived behind a damaged one. */
    private void takeRecord(int position) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(RecordFormat.HEADER);
        if (position + RecordFormat.HEADER > header.size() || records.file.read(position, head) < RecordFormat.HEADER) {
            return;
        }
        int length = head.getInt(0);
        long zxid = head.getLong(8);
        if (length < 0 || length > header.size() - position - RecordFormat.HEADER || zxid <= records.zxid()) {
            return;
        }
        resyncBudget -= length + RecordFormat.HEADER;
        if (resyncBudget < 0) {
            return;
        }
        ByteBuffer payload = ByteBuffer.allocate(length);
        records.file.read(position + RecordFormat.HEADER, payload);
        int content = Checksums.content(zxid, payload.array());
        long forced = head.getLong(24);
        if (records.format.recordCheck(length, zxid, head.getLong(16), forced, content) == head.getInt(4)) {
            forcedZxid = Math.max(forcedZxid, forced);
            see(zxid);
        }
    }

    /** {@return the last zxid that can be read with everything before it} */
    long lastZxid() {
        return records.zxid();
    }

    /** {@return the zxid up to which everything is known to have been forced} */
    long forcedZxid() {
        return forcedZxid;
    }

    /** {@return the highest zxid of which anything was found} */
    long seenZxid() {
        return seenZxid;
    }

    /** {@return the first zxid that cannot be read, as far as is known} */
    long damagedZxid() {
        return damagedZxid == Long.MAX_VALUE ? records.zxid() + 1 : damagedZxid;
    }

    /** {@return whether the next log file is known to have been used} */
    boolean rolled() {
        return rolled;
    }

    /** {@return whether records are missing that had been forced} */
    boolean isRotten() {
        return records.zxid() < forcedZxid;
    }

    /** {@return whether every record was forced and nothing else was written, so that writing can continue here} */
    boolean isClean() {
        return forcedZxid == records.zxid() && seenZxid == forcedZxid && !residue && slots == records.count();
    }

    /** {@return whether the file has lost its end} */
    boolean isCutShort() {
        return fileBytes < header.size();
    }
}
