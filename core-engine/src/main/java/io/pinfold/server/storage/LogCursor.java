package io.pinfold.server.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log from a position on, across files, while it is being written. Confined to one thread.
 */
final class LogCursor implements AutoCloseable {
    private final SegmentFiles files;

    private RecordReader reader;

    private LogCursor(SegmentFiles files, SegmentHeader header) throws IOException {
        this.files = files;
        this.reader = files.reader(header);
    }

    /** Goes to the last entry that is not after a zxid, which the log must reach back to. */
    static LogCursor at(SegmentFiles files, List<SegmentHeader> headers, long zxid) throws IOException {
        int index = 0;
        for (int i = 0; i < headers.size(); i++) {
            if (headers.get(i).previousZxid() <= zxid && SegmentHeader.limit(headers, i) >= zxid) {
                index = i;
            }
        }
        LogCursor cursor = new LogCursor(files, headers.get(index));
        try {
            cursor.skipTo(Math.min(zxid, SegmentHeader.limit(headers, index)));
            return cursor;
        } catch (IOException e) {
            cursor.close();
            throw e;
        }
    }

    /** {@return the chain value after an entry, if the log has it} */
    static OptionalLong chainAt(SegmentFiles files, List<SegmentHeader> headers, long zxid) throws IOException {
        try (LogCursor place = at(files, headers, zxid)) {
            return place.zxid() == zxid ? OptionalLong.of(place.reader.chain()) : OptionalLong.empty();
        }
    }

    /**
     * {@return whether a file ends before the next one begins} A crash can leave the files that a received snapshot has replaced. Their last
     * entries may never have been committed, so no reader may get them.
     */
    static boolean hasGap(SegmentFiles files, List<SegmentHeader> headers, long afterZxid) throws IOException {
        for (int i = 0; i + 1 < headers.size(); i++) {
            long end = SegmentHeader.limit(headers, i);
            if (end > Math.max(afterZxid, headers.get(i).previousZxid())) {
                if (chainAt(files, List.of(headers.get(i)), end).isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    private void skipTo(long zxid) throws IOException {
        reader.jumpTo(zxid);
        while (nextUpTo(zxid) != null) {
            // the reader keeps the place
        }
    }

    /** {@return the next entry of this file, unless it is after a zxid or cannot be read} */
    private @Nullable LogEntry nextUpTo(long zxid) throws IOException {
        long nextZxid = reader.zxid() < zxid ? reader.peekZxid() : 0;
        return nextZxid != 0 && nextZxid <= zxid ? reader.next() : null;
    }

    /** {@return the entry behind which the next slice goes on} */
    long zxid() {
        return reader.zxid();
    }

    /** {@return whether the file that is read is still one of these} */
    boolean isIn(List<SegmentHeader> headers) {
        return headers.contains(reader.header);
    }

    LogSlice next(List<SegmentHeader> headers, long lastZxid, int maxBytes) throws IOException {
        long previousZxid = reader.zxid();
        long previousChain = reader.chain();
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        long limit = Math.min(lastZxid, limit(headers));
        while (reader.zxid() < lastZxid && (entries.isEmpty() || bytes < maxBytes)) {

            LogEntry entry = nextUpTo(limit);
            if (entry != null) {
                entries.add(entry);
                bytes += entry.payload().length;
            } else if (moveOn(headers)) {
                limit = Math.min(lastZxid, limit(headers));
            } else {
                break;
            }
        }
        return new LogSlice(previousZxid, previousChain, entries);
    }

    private long limit(List<SegmentHeader> headers) {
        return SegmentHeader.limit(headers, headers.indexOf(reader.header));
    }

    /** Goes on in the file that continues after the place where this one ends. */
    private boolean moveOn(List<SegmentHeader> headers) throws IOException {
        int index = headers.indexOf(reader.header);
        for (int i = headers.size() - 1; i > index; i--) {
            SegmentHeader candidate = headers.get(i);
            if (candidate.previousZxid() == reader.zxid() && SegmentHeader.limit(headers, i) > reader.zxid()) {
                reader.close();
                reader = files.reader(candidate);
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
