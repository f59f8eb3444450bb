package io.pinfold.server.transport;

import io.pinfold.server.storage.Storage;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Looks now and then how much space the disk has. Confined to the disk thread. */
final class DiskSpaceMonitor {
    /** How often it looks while there is little space, though nothing is written. */
    static final long PAUSE_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceMonitor.class);
    /** How often it looks while much is written: in this time no disk takes what is kept in reserve. */
    private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Storage storage;
    private long checkedNanos;
    private boolean checked;
    private boolean low;

    DiskSpaceMonitor(Storage storage) {
        this.storage = storage;
    }

    /** {@return whether there was hardly any space when it looked last} */
    boolean isLow() {
        return low;
    }

    /** Looks, unless it has just done so, and tells if it has changed. */
    void check(DiskThread.Listener listener) {
        long now = System.nanoTime();
        if (checked && now - checkedNanos < REST_NANOS) {
            return;
        }
        checked = true;
        checkedNanos = now;
        say(!storage.hasCapacity(), listener);
    }

    /** There was no space at all for what was to be written. */
    void full(DiskThread.Listener listener) {
        say(true, listener);
    }

    private void say(boolean isLow, DiskThread.Listener listener) {
        boolean before = low;
        low = isLow;
        if (low && !before) {
            LOG.warn(
                    "room-low dir={} reason=znodes are neither created nor changed until there is disk space",
                    storage.location());
        } else if (before && !low) {
            LOG.info("room-back dir={}", storage.location());
        }
        if (low != before) {
            listener.onDiskSpace(low);
        }
    }
}
