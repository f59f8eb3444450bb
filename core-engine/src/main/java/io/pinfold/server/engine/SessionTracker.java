package io.pinfold.server.engine;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds expired sessions. Confined to the node loop.
 *
 * <p>A sign of life only stores the time. Leases are grouped by the tick in which they would expire; in that tick, a lease that
 * was renewed moves to a later group. Expiry times are rounded up, so a session lives for its timeout and up to one tick more.
 */
final class SessionTracker {
    private final long tickNanos;
    private final int maxChecks;
    /** Never iterated, because its order is not deterministic. */
    private final Map<Long, SessionLease> byId = new HashMap<>();

    private final TreeMap<Long, LinkedHashSet<SessionLease>> byTick = new TreeMap<>();

    /** @param maxChecks how many sessions one call of {@link #expire} checks */
    SessionTracker(long tickNanos, int maxChecks) {
        this.maxChecks = maxChecks;
        this.tickNanos = tickNanos;
    }

    @Nullable
    SessionLease find(long sessionId) {
        return byId.get(sessionId);
    }

    SessionLease add(long sessionId, long timeoutNanos, long now) {
        SessionLease lease = new SessionLease(sessionId);
        byId.put(sessionId, lease);
        renew(lease, timeoutNanos, now);
        return lease;
    }

    /** Starts a new timeout now. */
    void renew(SessionLease lease, long timeoutNanos, long now) {
        lease.timeoutNanos = timeoutNanos;
        lease.touchedNanos = now;
        file(lease);
    }

    void remove(long sessionId) {
        SessionLease lease = byId.remove(sessionId);
        if (lease != null) {
            unfile(lease);
        }
    }

    /** {@return when {@link #expire} has to be called next, or {@code Long.MAX_VALUE}} */
    long nextDeadlineNanos() {
        return byTick.isEmpty() ? Long.MAX_VALUE : byTick.firstKey() * tickNanos;
    }

    /**
     * Reports expired sessions that are not already closing, for as long as the caller has room for them. If sessions are left unchecked, the
     * deadline stays in the past, so the next turn continues with them.
     */
    void expire(long now, BooleanSupplier hasRoom, Consumer<SessionLease> expired) {
        for (int checks = 0; checks < maxChecks && nextDeadlineNanos() <= now && hasRoom.getAsBoolean(); checks++) {
            SessionLease lease = byTick.firstEntry().getValue().iterator().next();
            unfile(lease);
            if (lease.closing) {
                continue;
            }
            if (endTick(lease) * tickNanos <= now) {
                expired.accept(lease);
            } else {
                file(lease);
            }
        }
    }

    /** {@return when a session ends if its client stays silent; -1 if there is no such session} */
    long endNanos(long sessionId) {
        SessionLease lease = byId.get(sessionId);
        return lease == null ? -1 : endTick(lease) * tickNanos;
    }

    private void file(SessionLease lease) {
        unfile(lease);
        lease.filedUnder = endTick(lease);
        byTick.computeIfAbsent(lease.filedUnder, tick -> new LinkedHashSet<>()).add(lease);
    }

    /** Removes a lease from its group at once, so that it takes no memory until its tick. */
    private void unfile(SessionLease lease) {
        LinkedHashSet<SessionLease> filed = byTick.get(lease.filedUnder);
        if (filed != null && filed.remove(lease) && filed.isEmpty()) {
            byTick.remove(lease.filedUnder);
        }
    }

    private long endTick(SessionLease lease) {
        return Math.floorDiv(lease.touchedNanos + lease.timeoutNanos, tickNanos) + 1;
    }
}
