package io.pinfold.server.storage;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a record and of its identifier in one log file. Both carry the zxid up to which everything had been
 * forced when they were written. Confined to one thread, because it reuses a buffer.
 *
 * <pre>
 * record:      length 4 | check 4 | zxid 8 | chain 8 | forced 8 | payload | zeros up to a multiple of 8
 * identifier:  zxid 8 | offset 4 | length 4 | forced 8 | check of the record 4 | check 4
 * seal:        an identifier with offset 0 and the kind of seal as length
 * </pre>
 */
final class RecordFormat {
    static final int HEADER = 32;
    /** Size of an identifier; divides every sector size, so a sector holds whole identifiers. */
    static final int SLOT = 32;
    /** Everything up to the zxid was forced. */
    static final int SEALED = 1;
    /** Moreover the next log file has been used. */
    static final int ROLLED = 2;

    private final int salt;
    /** What a check covers: the salt, and then fields. */
    private final ByteBuffer checked = ByteBuffer.allocate(36);

    RecordFormat(int salt) {
        this.salt = salt;
    }

    static int recordBytes(int payloadLength) {
        return (HEADER + payloadLength + 7) & ~7;
    }

    /** Writes a record; {@return its check value} */
    int writeRecord(ByteBuffer out, LogEntry entry, long chain, int content, long forcedZxid) {
        int length = entry.payload().length;
        int check = recordCheck(length, entry.zxid(), chain, forcedZxid, content);
        out.putInt(length).putInt(check).putLong(entry.zxid()).putLong(chain).putLong(forcedZxid);
        out.put(entry.payload());
        for (int pad = recordBytes(length) - HEADER - length; pad > 0; pad--) {
            out.put((byte) 0);
        }
        return check;
    }

    int recordCheck(int length, long zxid, long chain, long forcedZxid, int content) {
        salted().putInt(length).putLong(zxid).putLong(chain).putLong(forcedZxid).putInt(content);
        return check();
    }

    void writeSlot(ByteBuffer out, long zxid, int offset, int length, long forcedZxid, int recordCheck) {
        salted().putLong(zxid).putInt(offset).putInt(length).putLong(forcedZxid).putInt(recordCheck);
        out.put(checked.array(), 4, SLOT - 4).putInt(check());
    }

    /** {@return the identifier at an index of a buffer on the heap, or null when there is none} */
    @Nullable
    Slot readSlot(ByteBuffer in, int at) {
        salted().put(in.array(), at, SLOT - 4);
        if (check() != in.getInt(at + SLOT - 4)) {
            return null;
        }
        return new Slot(in.getLong(at), in.getInt(at + 8), in.getInt(at + 12), in.getLong(at + 16), in.getInt(at + 24));
    }

    private ByteBuffer salted() {
        return checked.clear().putInt(salt);
    }

    private int check() {
        return Checksums.crc(checked.array(), 0, checked.position());
    }

    /** What is kept apart from a record to know of it when the record itself cannot be read. Immutable. */
    record Slot(long zxid, int offset, int length, long forcedZxid, int recordCheck) {

        boolean isSeal() {
            return offset == 0;
        }
    }
}
