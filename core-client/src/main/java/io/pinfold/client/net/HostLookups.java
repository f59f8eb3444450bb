package io.pinfold.client.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Resolves the host names of one client. A lookup can take longer than the attempt to connect for which it was begun, for example while
 * the first name server is down. The next attempt at that host then takes it over, so every lookup is used in the end, and a slow name
 * does not keep the client from trying other servers. Thread-safe.
 */
final class HostLookups {
    /** Longer than a round over all servers. After that, the host may have moved. */
    static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Resolves host names, and may block. */
    @FunctionalInterface
    interface Resolver {
        Resolver SYSTEM = host -> List.of(InetAddress.getAllByName(host));

        List<InetAddress> resolve(String host) throws UnknownHostException;
    }

    private record Lookup(long begunNanos, CompletableFuture<List<InetAddress>> addresses) {}

    private final Resolver resolver;
    private final Executor blocking;
    private final LongSupplier clock;

    /** The lookups whose results no attempt has used yet. */
    private final Map<String, Lookup> unused = new ConcurrentHashMap<>();

    HostLookups(Resolver resolver, Executor blocking, LongSupplier clock) {
        this.resolver = resolver;
        this.blocking = blocking;
        this.clock = clock;
    }

    /** {@return the addresses of a host; there are none if the name is unknown} The caller reports their use with {@link #used}. */
    CompletableFuture<List<InetAddress>> resolve(String host) {
        long now = clock.getAsLong();
        return unused.compute(
                        host,
                        (name, earlier) -> earlier != null && now - earlier.begunNanos <= MAX_AGE_NANOS
                                ? earlier
                                : new Lookup(now, CompletableFuture.supplyAsync(() -> addressesOf(host), blocking)))
                .addresses;
    }

    /** An attempt has used the result for this host, so the next one resolves the name again. */
    void used(String host) {
        unused.remove(host);
    }

    private List<InetAddress> addressesOf(String host) {
        try {
            return resolver.resolve(host);
        } catch (UnknownHostException e) {
            return List.of(); // the caller reports that the name is unknown
        }
    }
}
