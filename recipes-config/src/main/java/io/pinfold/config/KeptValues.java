package io.pinfold.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/**
 * Keeps one open value of each key, and the state of the last closed one, for an application that creates a value for each read. The open
 * value goes on validating the key, and both know its last valid data. Guarded by the lock of {@link FollowedValues}.
 */
final class KeptValues {
    /** An application may look for a key for each of its users. The earliest ones stay, as they are likely its settings. */
    private static final int MAX_MISSING = 1_000;

    /** The number of keys for which the state of a closed value is remembered. */
    private static final int MAX_CLOSED = 1_000;

    /** What a value knew when it was closed, and the latest data that it had seen. */
    private record Closed(LastValid lastValid, ConfigEntry seen) {
        /** {@return whether the value has missed no change before these data} Such a change might have been valid. */
        boolean appliesTo(ConfigEntry refused) {
            return seen.createdAt() == refused.createdAt() && refused.version() - seen.version() <= 1;
        }

        boolean isDeletedIn(ConfigSnapshot snapshot) {
            return snapshot.zxid() >= seen.createdAt()
                    && snapshot.entry(seen.key()).isEmpty();
        }
    }

    private final Map<String, ConfigValue<?>> firstOfKey = new HashMap<>();
    /** The values in {@code firstOfKey} whose keys are known not to exist. */
    private final Set<ConfigValue<?>> missing = new HashSet<>();
    /** By key, the most recently closed last. */
    private final SequencedMap<String, Closed> lastClosed = new LinkedHashMap<>();

    void add(ConfigValue<?> value) {
        firstOfKey.putIfAbsent(value.key(), value);
    }

    /** Applies the limit for missing keys to a value that has taken a snapshot. */
    void review(ConfigValue<?> value) {
        if (!value.isMissing()) {
            missing.remove(value);
        } else if (value.equals(firstOfKey.get(value.key())) && missing.add(value) && missing.size() > MAX_MISSING) {
            release(value);
        }
    }

    void close(ConfigValue<?> value) {
        remember(value);
        release(value);
    }

    /** Keeps the state of a value, but not the value. */
    void remember(ConfigValue<?> value) {
        ConfigEntry seen = value.seen();
        LastValid lastValid = value.lastValid();
        if (seen != null && !(lastValid instanceof LastValid.Unknown)) {
            lastClosed.putLast(value.key(), new Closed(lastValid, seen));
            if (lastClosed.size() > MAX_CLOSED) {
                lastClosed.pollFirstEntry();
            }
        }
    }

    void forgetDeletedKeys(ConfigSnapshot snapshot) {
        lastClosed.values().removeIf(closed -> closed.isDeletedIn(snapshot));
    }

    /** {@return what these values know of the last valid state of a key whose current data are invalid} */
    LastValid lastValid(ConfigEntry refused) {
        ConfigValue<?> first = firstOfKey.get(refused.key());
        LastValid known = first == null ? new LastValid.Unknown() : first.lastValid();
        Closed closed = lastClosed.get(refused.key());
        return known instanceof LastValid.Unknown && closed != null && closed.appliesTo(refused)
                ? closed.lastValid()
                : known;
    }

    private void release(ConfigValue<?> value) {
        firstOfKey.remove(value.key(), value);
        missing.remove(value);
    }
}
