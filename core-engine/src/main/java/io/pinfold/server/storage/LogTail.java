package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/** Reads the log of a server that may be writing it meanwhile, entry by entry. Confined to one thread. */
public final class LogTail implements AutoCloseable {
    private final SegmentFiles files;
    private final List<SegmentHeader> headers;
    private LogCursor cursor;

    LogTail(SegmentFiles files, List<SegmentHeader> headers, long zxid) throws IOException {
        this.files = files;
        this.headers = new ArrayList<>(headers);
        this.cursor = LogCursor.at(files, this.headers, zxid);
    }

    /**
     * {@return the next entries; empty if there are none yet, or a snapshot has replaced them}
     *
     * @param committedZxid the last entry to hand over, which is in the log, so that nothing before it can change
     * @param maxBytes where to stop for now
     * @throws IOException if the server has deleted what comes next
     */
    public List<LogEntry> next(long committedZxid, int maxBytes) throws IOException {
        if (committedZxid <= cursor.zxid()) {
            return List.of();
        }
        findNewFiles();
        if (LogCursor.hasGap(files, headers, cursor.zxid())) {
            return List.of();
        }
        List<LogEntry> entries = cursor.next(headers, committedZxid, maxBytes).entries();
        if (entries.isEmpty()) { // what was read ahead may have been half of a record
            long zxid = cursor.zxid();
            cursor.close();
            cursor = LogCursor.at(files, headers, zxid);
            entries = cursor.next(headers, committedZxid, maxBytes).entries();
        }
        return entries;
    }

    private void findNewFiles() throws IOException {
        long newest = headers.get(headers.size() - 1).sequence();
        for (long sequence : files.directory.numbers(FileNames.LOG)) {
            if (sequence > newest) {
                headers.add(files.header(sequence));
            }
        }
    }

    /** {@return whether the server has written an entry} In an ensemble, it may be committed before that. */
    public boolean has(long zxid) throws IOException {
        findNewFiles();
        try (LogCursor place = LogCursor.at(files, headers, zxid)) {
            return place.zxid() == zxid;
        } catch (NoSuchFileException e) {
            return true; // it was there, and the server deleted it after a snapshot
        }
    }

    @Override
    public void close() throws IOException {
        cursor.close();
    }
}
