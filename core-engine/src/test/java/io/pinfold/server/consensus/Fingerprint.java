package io.pinfold.server.consensus;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A 64-bit hash of an object graph. It reads all fields by reflection, so a field that is added to the replica becomes part of the
 * model checker's state by itself. Points in time, whose fields end in {@code Nanos}, are hashed relative to the member's clock.
 */
final class Fingerprint {
    /** Longer than every timeout of a replica, so all points in time before this have the same effect. */
    static final long HORIZON_MILLIS = 10_000;

    /** Constants, the clock itself, diagnostics, a cache, and the log's index, which follows from its entries. */
    private static final Set<String> SKIPPED = Set.of(
            "effects",
            "options",
            "now",
            "status",
            "diskProgressNanos",
            "sharedStallNanos",
            "lag",
            "followed",
            "bytesSinceMark",
            "zxids",
            "chains");

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !SKIPPED.contains(field.getName())) {
                    field.setAccessible(true);
                    fields.add(field);
                }
            }
            return fields;
        }
    };

    private final long now;
    private final IdentityHashMap<Object, Boolean> visited = new IdentityHashMap<>();
    private long hash;

    private Fingerprint(long now) {
        this.now = now;
    }

    static long of(Object... values) {
        return at(0, values);
    }

    static long at(long now, Object... values) {
        Fingerprint fingerprint = new Fingerprint(now);
        try {
            fingerprint.add(Arrays.asList(values));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return fingerprint.hash;
    }

    /** {@return a hash that continues another one with a value} */
    static long mix(long hash, long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L + 1;
        mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
        return mixed ^ (mixed >>> 29);
    }

    private void addLong(long value) {
        hash = mix(hash, value);
    }

    private void add(@Nullable Object value) throws IllegalAccessException {
        if (value == null) {
            addLong(-1);
        } else if (value instanceof Number number) {
            addLong(number.longValue());
        } else if (value instanceof Boolean || value instanceof String) {
            addLong(value.hashCode());
        } else if (value instanceof Enum<?> constant) {
            addLong(constant.name().hashCode());
        } else if (value instanceof UUID uuid) {
            addLong(uuid.getLeastSignificantBits());
        } else if (value instanceof byte[] bytes) {
            addLong(bytes.length);
            for (byte one : bytes) {
                addLong(one);
            }
        } else if (value instanceof Object[] slots) {
            for (Object slot : slots) {
                if (slot != null) {
                    add(slot);
                }
            }
        } else if (value instanceof Map<?, ?> map) {
            add(map.keySet());
            add(map.values());
        } else if (value instanceof Collection<?> all) {
            addLong(all.size());
            for (Object one : all) {
                add(one);
            }
        } else if (value instanceof Record || (!value.getClass().isHidden() && visited.put(value, true) == null)) {
            addFields(value);
        }
    }

    private void addFields(Object object) throws IllegalAccessException {
        addLong(object.getClass().getName().hashCode());
        for (Field field : FIELDS.get(object.getClass())) {
            if (field.getType() != long.class) {
                add(field.get(object));
            } else if (field.getName().endsWith("Nanos") && !field.getName().equals("limitNanos")) {
                addLong(relative(field.getLong(object)));
            } else {
                addLong(field.getLong(object));
            }
        }
    }

    private long relative(long nanos) {
        return nanos == Long.MAX_VALUE ? nanos : Math.max(nanos, now - HORIZON_MILLIS * 1_000_000) - now;
    }
}
