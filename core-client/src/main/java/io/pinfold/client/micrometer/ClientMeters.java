package io.pinfold.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes a client's metrics in a Micrometer registry. Pass it to {@link io.pinfold.client.ClientBuilder#observer};
 * one instance for each client. Paths are not used as tags, because their number is unlimited.
 *
 * <table>
 * <caption>Meters, all with the tag {@code client}</caption>
 * <tr><th>meter</th><th>kind</th><th>tags</th></tr>
 * <tr><td>{@code pinfold.call}</td><td>timer</td><td>{@code kind}; {@code outcome}: OK or the protocol's error</td></tr>
 * <tr><td>{@code pinfold.call.retries}</td><td>counter</td><td></td></tr>
 * <tr><td>{@code pinfold.watch.waited}, {@code pinfold.watch.took}</td><td>timers</td><td>{@code type}</td></tr>
 * <tr><td>{@code pinfold.watches}</td><td>gauge</td><td></td></tr>
 * <tr><td>{@code pinfold.session.changes}</td><td>counter</td><td>{@code state}</td></tr>
 * <tr><td>{@code pinfold.session.connected}</td><td>gauge</td><td></td></tr>
 * <tr><td>{@code pinfold.lease.waited}</td><td>timer</td><td>{@code granted}</td></tr>
 * <tr><td>{@code pinfold.lease.held}</td><td>timer</td><td>{@code end}</td></tr>
 * <tr><td>{@code pinfold.leases}</td><td>gauge</td><td></td></tr>
 * <tr><td>{@code pinfold.queue.dead.lettered}</td><td>counter</td><td></td></tr>
 * </table>
 *
 * <p>The meters are removed when the client is closed. Clients that are open at the same time therefore need different
 * names.
 *
 * <p>Thread-safe.
 */
public final class ClientMeters implements ClientObserver {
    private static final String CLIENT_TAG = "client";

    private final MeterRegistry registry;
    private final String client;
    /** The meters that this object registered. */
    private final Set<Meter> made = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;
    private final Counter deadLetters;
    /** Its state also follows from the clock, without a report. */
    private volatile @Nullable Session lastSession;

    private final AtomicInteger leases = new AtomicInteger();
    private final AtomicInteger watches = new AtomicInteger();

    /**
     * Registers the meters.
     *
     * @param registry the registry for the meters
     * @param client the value of the tag {@code client}
     */
    @SuppressWarnings("exports") // users of this class have Micrometer
    public ClientMeters(MeterRegistry registry, String client) {
        this.registry = registry;
        this.client = client;
        // Starts at zero, because a monitoring system sees no increase in a counter that first appears with 1.
        deadLetters = registry.counter("pinfold.queue.dead.lettered", CLIENT_TAG, client);
        made.add(deadLetters);
        gauge("pinfold.session.connected", this::connected);
        gauge("pinfold.watches", watches::get);
        gauge("pinfold.leases", leases::get);
    }

    private void gauge(String name, Supplier<Number> value) {
        made.add(Gauge.builder(name, value).tag(CLIENT_TAG, client).register(registry));
    }

    private int connected() {
        Session session = lastSession;
        return session != null && session.state() == SessionState.CONNECTED ? 1 : 0;
    }

    private void time(String name, Duration took, Tags tags) {
        record(() -> registry.timer(name, withClient(tags)), timer -> timer.record(took));
    }

    private void count(String name, int amount, Tags tags) {
        record(() -> registry.counter(name, withClient(tags)), counter -> counter.increment(amount));
    }

    /** Older versions of Micrometer have no overloads that take {@link Tags}. */
    private Iterable<Tag> withClient(Tags tags) {
        return tags.and(CLIENT_TAG, client);
    }

    /** Records with a meter, which is created on first use, unless the client is closed. */
    private <M extends Meter> void record(Supplier<M> meter, Consumer<M> record) {
        if (closed) {
            return;
        }
        M found = meter.get();
        made.add(found);
        record.accept(found);
        if (closed) {
            clientClosed(); // it may have run before the meter was registered
        }
    }

    @Override
    public void clientClosed() {
        closed = true;
        made.forEach(registry::remove);
    }

    @Override
    public void called(Call call) {
        String outcome = call.failure().map(Enum::name).orElse("OK");
        time("pinfold.call", call.took(), Tags.of("kind", call.kind(), "outcome", outcome));
        if (call.retries() > 0) {
            count("pinfold.call.retries", call.retries(), Tags.empty());
        }
    }

    @Override
    public void delivered(Delivery delivery) {
        String type = delivery.event().type().name();
        time("pinfold.watch.waited", delivery.waited(), Tags.of("type", type));
        time("pinfold.watch.took", delivery.took(), Tags.of("type", type));
    }

    @Override
    public void watchesChanged(int count) {
        watches.set(count);
    }

    @Override
    public void sessionChanged(Session session, SessionState state) {
        lastSession = session;
        count("pinfold.session.changes", 1, Tags.of("state", state.name()));
    }

    @Override
    public void waited(Waiting waiting) {
        String granted = Boolean.toString(waiting.granted());
        time("pinfold.lease.waited", waiting.took(), Tags.of("granted", granted));
    }

    @Override
    public void leaseBegan(String path, long fencingToken) {
        leases.incrementAndGet();
    }

    @Override
    public void leaseEnded(Hold hold) {
        leases.decrementAndGet();
        time("pinfold.lease.held", hold.took(), Tags.of("end", hold.end().name()));
    }

    @Override
    public void deadLettered(String queue, String item) {
        deadLetters.increment();
    }
}
