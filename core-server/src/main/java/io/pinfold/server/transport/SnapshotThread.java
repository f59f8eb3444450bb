package io.pinfold.server.transport;

import io.pinfold.server.storage.SnapshotWriter;
import io.pinfold.server.storage.Storage;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The mostly idle thread that writes snapshots. A snapshot that cannot be written costs nothing but itself: the log has
 * everything. Thread-safe: steps come in through a queue, and answers go to the listener.
 *
 * <p>Between its steps, the thread deletes old log files one at a time. It pauses after each, so that the log's fsyncs catch up.
 * No step waits for that pause.
 */
public final class SnapshotThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotThread.class);
    /** The pause for each byte of a deleted log file. It is several times the stall that the deletion can cause. */
    private static final long PAUSE_NANOS_PER_BYTE = 5;

    /**
     * Who is told how the snapshot fares, called on the snapshot thread: once for each block and once for each commit,
     * failures or not.
     */
    interface Listener {
        void onBlockWritten();

        void onSnapshotEnded(boolean isStored);
    }

    /** One thing to do. */
    @FunctionalInterface
    private interface Step {
        void run(Listener listener) throws IOException;
    }

    private final Storage storage;
    private final String name;
    private final long pauseNanosPerByte;
    private final BlockingQueue<Step> queue = new LinkedBlockingQueue<>();
    private volatile Thread thread = Thread.currentThread();
    /** Confined to the snapshot thread; {@code null} also after the current snapshot failed. */
    private @Nullable SnapshotWriter writer;

    /** Only the snapshot thread uses this. */
    private boolean isRunning = true;
    /** When the next old log file may be deleted; null if there is none. Confined to the snapshot thread. */
    private @Nullable Long deletionDueNanos;

    public SnapshotThread(String member, Storage storage) {
        this(member, storage, PAUSE_NANOS_PER_BYTE);
    }

    SnapshotThread(String member, Storage storage, long pauseNanosPerByte) {
        this.pauseNanosPerByte = pauseNanosPerByte;
        this.name = "pinfold-" + member + "-snapshot";
        this.storage = storage;
    }

    void start(Listener listener) {
        thread = new Thread(() -> run(listener), name);
        thread.start();
    }

    void begin(long zxid) {
        queue.add(listener -> {
            LOG.info("snapshot-begun zxid=0x{}", Long.toHexString(zxid));
            writer = storage.beginSnapshot(zxid);
        });
    }

    void block(byte[] bytes) {
        queue.add(listener -> {
            try {
                if (writer != null) {
                    writer.write(bytes, 0, bytes.length);
                }
            } finally {
                listener.onBlockWritten();
            }
        });
    }

    void commit() {
        queue.add(listener -> {
            boolean isStored = false;
            try {
                if (writer != null) {
                    writer.commit();
                    isStored = true;
                    LOG.info("snapshot-done zxid=0x{}", Long.toHexString(writer.zxid()));
                    writer = null;
                    storage.retainGradually();
                    deletionDueNanos = System.nanoTime();
                }
            } finally {
                listener.onSnapshotEnded(isStored);
            }
        });
    }

    /** Deletes what is no longer needed, because disk space is short. */
    void retain() {
        queue.add(listener -> storage.retain());
    }

    void abandon() {
        queue.add(listener -> abort());
    }

    /** Gives up a snapshot that is under way, and ends the thread. */
    @Override
    public void close() {
        queue.add(listener -> isRunning = false);
        UninterruptibleJoin.join(thread);
    }

    private void run(Listener listener) {
        while (isRunning) {
            try {
                nextStep().run(listener);
            } catch (InterruptedException e) {
                LOG.debug("snapshot-interrupted reason=nobody has a right to; this thread ends when it is told to", e);
            } catch (IOException e) {
                LOG.warn("snapshot-failed reason={}", e.getMessage());
                abort();
            } catch (RuntimeException | Error e) { // the engine waits for an answer to every later step
                LOG.error("snapshot-failed reason={}", e.toString(), e);
                abort();
            }
        }
        abort();
    }

    private Step nextStep() throws InterruptedException {
        if (deletionDueNanos == null) {
            return queue.take();
        }
        long pause = deletionDueNanos - System.nanoTime();
        Step queued = pause > 0 ? queue.poll(pause, TimeUnit.NANOSECONDS) : null;
        return queued != null ? queued : _ -> deleteOldLogFile();
    }

    private void deleteOldLogFile() throws IOException {
        deletionDueNanos = null; // after a failure, the next snapshot tries again
        int bytes = storage.deleteOldLogFile();
        if (bytes > 0) {
            deletionDueNanos = System.nanoTime() + bytes * pauseNanosPerByte;
        }
    }

    private void abort() {
        SnapshotWriter failed = writer;
        writer = null;
        if (failed != null) {
            try {
                failed.close();
            } catch (IOException | RuntimeException | Error e) {
                LOG.warn("snapshot-leftover reason={}", e.toString());
            }
        }
    }
}
