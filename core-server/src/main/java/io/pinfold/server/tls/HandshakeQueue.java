package io.pinfold.server.tls;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants the permits to compute TLS handshakes, by {@link Stage} and then in the order of arrival. Thread-safe.
 *
 * <p>Under overload, that order would serve only clients that are about to give up, so the newest hello goes first until the queue is
 * empty again. The queue is overloaded once a client has given up because of it, or has waited for two seconds.
 *
 * <p>A server finishes the handshakes that it has begun before it starts others, on 2 to 16 threads, depending on its
 * CPUs.
 */
final class HandshakeQueue {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeQueue.class);
    private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A client that leaves sooner, such as the check of a load balancer, did not intend to wait. */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How far a handshake has come, in the order of priority. */
    enum Stage {
        /** The server has accepted the hello, which is most of the work. */
        BEGUN,
        /** The hello came after a HelloRetryRequest or in pieces, so only a little work has been done. */
        RETRIED,
        /** Nothing has been computed. */
        NEW
    }

    /** A request for a permit. */
    record Ticket(Stage stage, long number, long sinceNanos, Runnable onGrant) {}

    private final LongSupplier clock;
    private final ReentrantLock lock = new ReentrantLock();
    /** Has at most one ticket for each open connection, and is empty while a permit is free. */
    private final NavigableSet<Ticket> waiting =
            new TreeSet<>(Comparator.comparing(Ticket::stage).thenComparingLong(Ticket::number));

    private long lastNumber;
    private int freePermits;
    /** Applies only while tickets wait. */
    private boolean isOverloaded;

    private long nextLogNanos;

    HandshakeQueue(int permits, LongSupplier clock) {
        this.freePermits = permits;
        this.clock = clock;
        this.nextLogNanos = clock.getAsLong();
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    /**
     * Takes a permit, or joins the queue.
     *
     * @param onGrant runs on any thread when a ticket gets its permit
     * @return the ticket, or null if a permit was free
     */
    @Nullable
    Ticket acquire(Stage stage, Runnable onGrant) {
        lock.lock();
        try {
            if (freePermits > 0) {
                freePermits--;
                return null;
            }
            isOverloaded &= !waiting.isEmpty();
            Ticket ticket = new Ticket(stage, ++lastNumber, nowNanos(), onGrant);
            waiting.add(ticket);
            return ticket;
        } finally {
            lock.unlock();
        }
    }

    /** Passes a permit on. */
    void release() {
        Ticket next;
        lock.lock();
        try {
            if (waiting.isEmpty()) {
                freePermits++;
                return;
            }
            next = chooseNext();
            waiting.remove(next);
        } finally {
            lock.unlock();
        }
        next.onGrant.run();
    }

    private Ticket chooseNext() {
        Ticket oldest = waiting.first();
        if (nowNanos() - oldest.sinceNanos >= OVERLOAD_NANOS) {
            enterOverload();
        }
        if (!isOverloaded || oldest.stage == Stage.BEGUN) {
            return oldest;
        }
        Ticket endOfStage = new Ticket(oldest.stage, Long.MAX_VALUE, 0, oldest.onGrant);
        return Objects.requireNonNull(waiting.lower(endOfStage));
    }

    /** Withdraws a ticket. If it has just been granted, its owner still gets the permit, and must release it. */
    void cancel(Ticket ticket) {
        lock.lock();
        try {
            waiting.remove(ticket);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Records that a handshake has timed out, or that its client has left.
     *
     * @param waitedNanos how long it has waited for permits
     * @param silentNanos how long the server has been waiting for the client's next message
     * @return whether this queue is to blame
     */
    boolean recordAbandoned(long waitedNanos, long silentNanos) {
        if (waitedNanos < Math.max(MIN_TIMEOUT_NANOS, silentNanos)) {
            return false;
        }
        lock.lock();
        try {
            enterOverload();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void enterOverload() {
        isOverloaded = true;
        long now = nowNanos();
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.warn(
                    "tls-overloaded waiting={} reason=clients connect faster than this server computes TLS handshakes, so some"
                            + " may time out and lose their sessions. Give it more CPUs, or use longer session timeouts. If its key"
                            + " is an RSA key, or clients choose a key exchange other than X25519, pinfold.nativeCrypto=true"
                            + " helps pinfold server too",
                    waiting.size());
        }
    }

    int size() {
        lock.lock();
        try {
            return waiting.size();
        } finally {
            lock.unlock();
        }
    }
}
