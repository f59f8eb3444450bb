package io.pinfold.spring;

import io.pinfold.framework.Lease;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Gives a method with {@link WithLock} its lease, which has the fencing token. Stateless. */
public final class CurrentLock {
    /**
     * The leases of one call.
     *
     * @param byKey the lease for the parts of each key
     * @param isSet whether the method has {@link WithLock#keys()}
     */
    record Leases(Map<List<String>, Lease> byKey, boolean isSet) {}

    private static final ThreadLocal<@Nullable Leases> CURRENT = new ThreadLocal<>();

    private CurrentLock() {}

    /**
     * {@return the lease of the innermost method with {@link WithLock} that the calling thread runs; empty outside of such a
     * method} The starter closes it.
     *
     * @throws IllegalStateException if that method has {@link WithLock#keys()}, because no token is right for all of them
     */
    public static Optional<Lease> lease() {
        Leases current = CURRENT.get();
        if (current == null) {
            return Optional.empty();
        }
        if (current.isSet()) {
            throw new IllegalStateException(
                    "The method has @WithLock with keys, and each key has its own lease. Use CurrentLock.leaseOf(key)");
        }
        return current.byKey().values().stream().findAny();
    }

    /**
     * {@return the lease for one key of the innermost method with {@link WithLock} that the calling thread runs; empty if that
     * method has no such key, or there is no such method} The starter closes it.
     *
     * @param key an element of {@link WithLock#keys()}, or the {@link WithLock#key()}; keys with the same text are equal
     * @since 4.0.0
     */
    public static Optional<Lease> leaseOf(Object key) {
        List<String> parts = KeyExpression.partsOf(Objects.requireNonNull(key, "key")).stream()
                .map(String::valueOf)
                .toList();
        Leases current = CURRENT.get();
        Lease lease = current == null ? null : current.byKey().get(parts);
        return Optional.ofNullable(lease);
    }

    static @Nullable Object call(Leases leases, Work work) throws Exception {
        Leases outer = CURRENT.get();
        CURRENT.set(leases);
        try {
            return work.call();
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }
}
