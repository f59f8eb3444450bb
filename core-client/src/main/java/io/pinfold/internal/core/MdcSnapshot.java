package io.pinfold.internal.core;

import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** The entries that the MDC of a thread had at one moment. Immutable. */
public final class MdcSnapshot {
    private static final MdcSnapshot EMPTY = new MdcSnapshot(null);

    private final @Nullable Map<String, String> entries;

    private MdcSnapshot(@Nullable Map<String, String> entries) {
        this.entries = entries;
    }

    /** {@return the entries of the calling thread} */
    public static MdcSnapshot take() {
        Map<String, String> entries = currentEntries();
        return entries == null ? EMPTY : new MdcSnapshot(entries);
    }

    /** Gives the calling thread exactly these entries. Most callbacks leave the MDC alone, so it is read first. */
    public void restore() {
        if (Objects.equals(entries, currentEntries())) {
            return;
        }
        if (entries == null) {
            MDC.clear();
        } else {
            MDC.setContextMap(entries);
        }
    }

    /**
     * Runs code in the calling thread with these entries, and then restores the thread's own.
     *
     * @param code the code
     */
    public void run(Runnable code) {
        MdcSnapshot previous = take();
        restore();
        try {
            code.run();
        } finally {
            previous.restore();
        }
    }

    /** Some logging libraries return null for an empty MDC, and others an empty map. */
    private static @Nullable Map<String, String> currentEntries() {
        Map<String, String> entries = MDC.getCopyOfContextMap();
        return entries == null || entries.isEmpty() ? null : entries;
    }
}
