package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the records of one log file from the first on and stops at the first that is not the valid continuation. Confined
 * to one thread. Owns the file.
 */
final class RecordReader implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;

    final DiskFile file;
    final SegmentHeader header;
    final RecordFormat format;

    private final int end;
    private ByteBuffer buffer;
    private long bufferStart;
    private int position = SegmentHeader.BYTES;
    private long zxid;
    private long chain;
    private long forcedZxid;
    private int count;

    RecordReader(DiskFile file, SegmentHeader header, RecordFormat format) {
        this.file = file;
        this.header = header;
        this.format = format;
        this.end = header.size();
        this.buffer = ByteBuffer.allocate(Math.min(BUFFER_BYTES, end));
        this.zxid = header.previousZxid();
        this.chain = header.previousChain();
        this.forcedZxid = header.previousZxid();
        buffer.limit(0);
    }

    /** {@return the next entry, or null when what follows is not a valid record; then it stays null} */
    @Nullable
    LogEntry next() throws IOException {
        return read(null);
    }

    /**
     * {@return the entry at the position, if its record is valid} The check value of a record covers everything that has to be known to go
     * on behind it.
     *
     * @param slot the identifier that the record must match, if the reader jumped; otherwise it must continue the chain
     */
    private @Nullable LogEntry read(RecordFormat.@Nullable Slot slot) throws IOException {
        int length = fill(RecordFormat.HEADER) ? buffer.getInt(at()) : -1;
        if (length < 0 || length > LogEntry.MAX_PAYLOAD_BYTES || !fill(RecordFormat.recordBytes(length))) {
            return null;
        }
        int at = at();
        int check = buffer.getInt(at + 4);
        long recordChain = buffer.getLong(at + 16);
        long recordForced = buffer.getLong(at + 24);
        LogEntry entry = new LogEntry(buffer.getLong(at + 8), new byte[length]);
        buffer.get(at + RecordFormat.HEADER, entry.payload());
        int content = Checksums.content(entry.zxid(), entry.payload());
        boolean belongsHere = slot == null
                ? entry.zxid() > zxid && recordChain == ChainHash.next(chain, entry, content) && isPadded(at, length)
                : entry.zxid() == slot.zxid() && check == slot.recordCheck();
        if (!belongsHere || check != format.recordCheck(length, entry.zxid(), recordChain, recordForced, content)) {
            return null;
        }
        position += RecordFormat.recordBytes(length);
        zxid = entry.zxid();
        chain = recordChain;
        forcedZxid = Math.max(forcedZxid, recordForced);
        count++;
        return entry;
    }

    /** {@return the index of the position in the buffer} */
    private int at() {
        return (int) (position - bufferStart);
    }

    /** {@return the zxid that the next record claims to have, unverified; 0 when there is none} */
    long peekZxid() throws IOException {
        if (claimedZxid() <= zxid) {
            buffer.limit(0); // a record may have been written behind what was read ahead
        }
        long next = claimedZxid();
        return next > zxid ? next : 0;
    }

    private long claimedZxid() throws IOException {
        return fill(RecordFormat.HEADER) ? buffer.getLong(at() + 8) : 0;
    }

    /** {@return the zxid of the record that could not be read, as far as its identifier tells} */
    long damagedZxid() throws IOException {
        RecordFormat.Slot slot = slot(count);
        return slot != null && slot.offset() == position ? slot.zxid() : zxid + 1;
    }

    /**
     * Goes behind the last record that is not after a zxid without reading those before it, as far as the identifiers tell where
     * that is; nowhere if they do not. Only from the beginning of the file.
     */
    void jumpTo(long target) throws IOException {
        int low = 0;
        int high = (end - SegmentHeader.BYTES) / (RecordFormat.HEADER + RecordFormat.SLOT);
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            RecordFormat.Slot slot = slot(middle - 1);
            if (slot != null && !slot.isSeal() && slot.zxid() <= target) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        RecordFormat.Slot slot = low == 0 ? null : slot(low - 1);
        if (slot != null) {
            position = slot.offset();
            if (read(slot) == null) {
                position = SegmentHeader.BYTES;
            } else {
                count = low;
            }
        }
    }

    private RecordFormat.@Nullable Slot slot(int index) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(RecordFormat.SLOT);
        file.read(end - (index + 1L) * RecordFormat.SLOT, bytes);
        return format.readSlot(bytes, 0);
    }

    private boolean isPadded(int at, int length) {
        for (int i = at + RecordFormat.HEADER + length; i < at + RecordFormat.recordBytes(length); i++) {
            if (buffer.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /** Sees to it that so many bytes from the position on are in the buffer; {@return whether the file has them} */
    private boolean fill(int bytes) throws IOException {
        if (position + (long) bytes > end) {
            return false;
        }
        if (position >= bufferStart && position + bytes <= bufferStart + buffer.limit()) {
            return true;
        }
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocate(bytes);
        }
        buffer.clear();
        bufferStart = position;
        buffer.limit((int) Math.min(buffer.capacity(), end - bufferStart));
        file.read(bufferStart, buffer);
        buffer.flip();
        return buffer.limit() >= bytes;
    }

    /** {@return where the next record begins} */
    int position() {
        return position;
    }

    /** {@return the last valid zxid} */
    long zxid() {
        return zxid;
    }

    /** {@return the chain value after it} */
    long chain() {
        return chain;
    }

    /** {@return up to where the records so far prove that everything was forced} */
    long forcedZxid() {
        return forcedZxid;
    }

    /** {@return how many records were read} */
    int count() {
        return count;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
