package io.pinfold.server.learner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How long to wait before the ensemble is joined again. A lost leader is usually replaced in seconds. If this member itself was the
 * reason, the next connection may cost the leader a snapshot, so these become rare quickly. A file remembers that if the process ends,
 * which may lack memory for the snapshot. Confined to one thread.
 */
final class RejoinDelay {
    private static final long LONGEST_AFTER_LOSS = 30;
    private static final long SECOND_AFTER_FAULT = 60;
    private static final long LONGEST_AFTER_FAULT = 3_600;

    private static final String FILE = "zookeeper-joined";

    private final @Nullable Path file;
    private long afterLoss = 1;
    private long afterFault = 1;
    private boolean isRemembered;

    /** @param dataDir where the file is; null for nowhere */
    RejoinDelay(@Nullable Path dataDir) {
        file = dataDir == null ? null : dataDir.resolve(FILE);
    }

    /** {@return seconds before the first connection; 0 unless the process ended unexpectedly, soon after the last one} */
    long afterStart() throws IOException {
        if (file == null || !Files.exists(file)) {
            return 0;
        }
        isRemembered = true;
        String remembered = Files.readString(file);
        afterFault =
                remembered.matches("\\d{1,4}") ? Long.parseLong(remembered) : 1; // it may be lost in a power failure
        return afterOwnFault();
    }

    /** The ensemble is about to be joined. */
    void joining() throws IOException {
        if (file != null) {
            isRemembered = true;
            Files.writeString(file, Long.toString(afterFault));
        }
    }

    /** The process ends as it should, or has followed for long. */
    void forget() throws IOException {
        if (file != null && isRemembered) {
            isRemembered = false;
            Files.deleteIfExists(file);
        }
    }

    /** {@return seconds} */
    long afterLoss() {
        long seconds = afterLoss;
        afterLoss = Math.min(2 * seconds, LONGEST_AFTER_LOSS);
        return seconds;
    }

    /** {@return seconds} */
    long afterOwnFault() {
        long seconds = afterFault;
        afterFault = Math.min(Math.max(2 * seconds, SECOND_AFTER_FAULT), LONGEST_AFTER_FAULT);
        return seconds;
    }

    /** This member has everything that the leader has. If it loses that leader, sessions end unless it soon follows again. */
    void caughtUp() {
        afterLoss = 1;
    }

    /** A connection has held for some time. */
    void followed(long nanos) throws IOException {
        if (nanos > TimeUnit.SECONDS.toNanos(LONGEST_AFTER_FAULT)) {
            afterFault = 1;
            forget();
        }
    }
}
