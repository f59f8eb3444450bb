package io.pinfold.move.observers;

import io.pinfold.client.net.FourLetterClient;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.migration.OutgoingCopy;
import io.pinfold.server.recovery.Recovery;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.LogTail;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.server.storage.StorageException;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.MalformedFrameException;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Reads what a running server writes to its data directory, as far as that is committed. The server notices nothing but the
 * four-letter word {@code srvr} now and then. One thread reads; any thread may write a snapshot.
 */
final class ServerReader implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final String REFUSAL = "srvr is not executed because it is not in the whitelist.";
    /** A member of an ensemble shows a change that a majority has, perhaps before its own disk has it. */
    private static final long WRITE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int BYTES_AT_ONCE = 1 << 20;
    private static final int HEX = 16;

    private final Path dataDir;
    private final InetSocketAddress server;
    private final ReentrantLock guard = new ReentrantLock();
    private final RecentChanges changes;
    private OutgoingCopy copy;
    private LogTail log;

    ServerReader(Path dataDir, InetSocketAddress server, long maxBytes) throws IOException {
        this.dataDir = dataDir;
        this.server = server;
        ReadOnlyStorage storage = ReadOnlyStorage.open(dataDir);
        storage.requireComplete();
        long base = newest(storage);
        copy = new OutgoingCopy(Recovery.tree(storage, base));
        log = storage.tail(base);
        changes = new RecentChanges(base, maxBytes);
    }

    private static long newest(ReadOnlyStorage storage) {
        List<Long> bases = storage.bases();
        return bases.get(bases.size() - 1);
    }

    RecentChanges changes() {
        return changes;
    }

    /**
     * Reads what the server has committed until now.
     *
     * @return its {@code Mode}; empty if it does not run, or knows no leader
     * @throws IOException if its files cannot be read, or it may not say what is committed
     */
    String readCommitted() throws IOException {
        Map<String, String> facts = ask();
        if (facts.containsKey(REFUSAL)) {
            throw new IOException("the server at " + server + " does not report what it has committed: add srvr to its"
                    + " 4lw.commands.whitelist, and start it again");
        }
        readUpTo(zxid(facts));
        return facts.getOrDefault("Mode", "");
    }

    /** {@return the last change that the server has now; if it does not run, the last one that was read} */
    long committedZxid() {
        return Math.max(zxid(ask()), changes.lastZxid());
    }

    private Map<String, String> ask() {
        try {
            return FourLetterClient.ask(server, TIMEOUT_MILLIS, "srvr");
        } catch (IOException e) {
            return Map.of(); // it does not run, as the callers document
        }
    }

    private static long zxid(Map<String, String> facts) {
        return Long.parseUnsignedLong(facts.getOrDefault("Zxid", "0x0").substring(2), HEX);
    }

    /** Reads the last changes, if the server has stopped. {@return whether it has} */
    boolean readRest() throws IOException {
        try (FileDisk disk = new FileDisk(dataDir)) {
            try {
                disk.lock();
            } catch (StorageException e) {
                return false; // the server has it
            }
            readUpTo(ReadOnlyStorage.open(dataDir).lastZxid());
            return true;
        }
    }

    private void readUpTo(long zxid) throws IOException {
        long end = System.nanoTime() + WRITE_NANOS;
        while (copy.zxid() < zxid && !log.has(zxid) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        while (copy.zxid() < zxid) {
            List<LogEntry> entries = next(zxid);
            guard.lock();
            try {
                for (LogEntry entry : entries) {
                    changes.add(entry.zxid(), apply(entry));
                }
                if (entries.isEmpty()) {
                    skipToSnapshot(zxid);
                }
            } finally {
                guard.unlock();
            }
        }
    }

    private List<LogEntry> next(long zxid) throws IOException {
        try {
            return log.next(zxid, BYTES_AT_ONCE);
        } catch (NoSuchFileException e) {
            return List.of(); // the server deleted it after a snapshot
        }
    }

    /** The log has a gap if the server itself got a snapshot from its leader. */
    private void skipToSnapshot(long zxid) throws IOException {
        ReadOnlyStorage storage = ReadOnlyStorage.open(dataDir);
        long base = newest(storage);
        if (base <= copy.zxid()) {
            throw new IOException("the server at " + server + " has the change 0x" + Long.toHexString(zxid) + ", but "
                    + dataDir + " does not; check that this is its dataDir");
        }
        copy = new OutgoingCopy(Recovery.tree(storage, base));
        log.close();
        log = storage.tail(base);
        changes.restart(base);
    }

    private byte[] apply(LogEntry entry) throws IOException {
        if (entry.payload().length == 0 || ClusterMembership.isMembership(entry.payload())) {
            return copy.skip(entry.zxid(), System.currentTimeMillis());
        }
        try {
            return copy.apply(TxnCodec.decode(entry.zxid(), entry.payload()));
        } catch (MalformedFrameException e) {
            throw new IOException("this version cannot read the log in " + dataDir + ": " + e.getMessage(), e);
        }
    }

    /** Writes all data. {@return the last change in them} */
    long writeSnapshot(DataOutputStream out) throws IOException {
        guard.lock();
        try {
            copy.write(out);
            return copy.zxid();
        } finally {
            guard.unlock();
        }
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
