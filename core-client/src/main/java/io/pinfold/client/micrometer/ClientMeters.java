package io.pinfold.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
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
    private final MeterRegistry registry;
    /** The meters that this object registered. */
    private final Set<Meter> made = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;
    private final MeterProvider<Timer> calls;
    private final MeterProvider<Counter> retries;
    private final MeterProvider<Timer> watchWaits;
    private final MeterProvider<Timer> watchers;
    private final MeterProvider<Counter> sessionChanges;
    private final MeterProvider<Timer> leaseWaits;
    private final MeterProvider<Timer> leaseHolds;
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
        String tag = "client";
        calls = Timer.builder("pinfold.call").tag(tag, client).withRegistry(registry);
        retries = Counter.builder("pinfold.call.retries").tag(tag, client).withRegistry(registry);
        watchWaits = Timer.builder("pinfold.watch.waited").tag(tag, client).withRegistry(registry);
        watchers = Timer.builder("pinfold.watch.took").tag(tag, client).withRegistry(registry);
        sessionChanges =
                Counter.builder("pinfold.session.changes").tag(tag, client).withRegistry(registry);
        leaseWaits = Timer.builder("pinfold.lease.waited").tag(tag, client).withRegistry(registry);
        leaseHolds = Timer.builder("pinfold.lease.held").tag(tag, client).withRegistry(registry);
        // Starts at zero, because a monitoring system sees no increase in a counter that first appears with 1.
        deadLetters = registry.counter("pinfold.queue.dead.lettered", tag, client);
        made.add(deadLetters);
        gauge("pinfold.session.connected", this::connected, client);
        gauge("pinfold.watches", watches::get, client);
        gauge("pinfold.leases", leases::get, client);
    }

    private void gauge(String name, Supplier<Number> value, String client) {
        made.add(Gauge.builder(name, value).tag("client", client).register(registry));
    }

    private int connected() {
        Session session = lastSession;
        return session != null && session.state() == SessionState.CONNECTED ? 1 : 0;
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
        record(() -> calls.withTags("kind", call.kind(), "outcome", outcome), timer -> timer.record(call.took()));
        if (call.retries() > 0) {
            record(retries::withTags, counter -> counter.increment(call.retries()));
        }
    }

    @Override
    public void delivered(Delivery delivery) {
        String type = delivery.event().type().name();
        record(() -> watchWaits.withTag("type", type), timer -> timer.record(delivery.waited()));
        record(() -> watchers.withTag("type", type), timer -> timer.record(delivery.took()));
    }

    @Override
    public void watchesChanged(int count) {
        watches.set(count);
    }

    @Override
    public void sessionChanged(Session session, SessionState state) {
        lastSession = session;
        record(() -> sessionChanges.withTag("state", state.name()), Counter::increment);
    }

    @Override
    public void waited(Waiting waiting) {
        String granted = Boolean.toString(waiting.granted());
        record(() -> leaseWaits.withTag("granted", granted), timer -> timer.record(waiting.took()));
    }

    @Override
    public void leaseBegan(String path, long fencingToken) {
        leases.incrementAndGet();
    }

    @Override
    public void leaseEnded(Hold hold) {
        leases.decrementAndGet();
        record(() -> leaseHolds.withTag("end", hold.end().name()), timer -> timer.record(hold.took()));
    }

    @Override
    public void deadLettered(String queue, String item) {
        deadLetters.increment();
    }
}
