package io.pinfold.config;

import static java.util.Objects.requireNonNull;

import io.pinfold.client.RecipeClient;
import io.pinfold.client.Subscription;
import io.pinfold.client.UserCode;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Listeners;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that follows one key of a {@link ConfigTree}. A read costs as much as reading a field.
 *
 * <p>Data that cannot be decoded or are not valid do not become the value. The last valid value remains: the one of
 * this process, otherwise the one in the {@linkplain ConfigTree.Builder#lastGood file}, otherwise the one that another
 * process still has, otherwise the fallback. {@link #problem()} returns the reason, the log has a warning, and {@link
 * ConfigTree#refusals()} reports it to the publisher. When the key is deleted, the value becomes the fallback.
 *
 * <p>A value without listeners need not be closed: it is garbage-collected when the application no longer refers to it.
 *
 * <p>Thread-safe: the value is in a volatile field; the rest is confined to {@code following}.
 *
 * @param <T> the type of the value
 */
public final class ConfigValue<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigTree.class);

    private final ConfigTree tree;
    private final RecipeClient client;
    private final String key;
    private final Function<byte[], T> reading;
    private final T fallback;
    private final SerialExecutor following;
    private final BackgroundWork asking;
    private final Listeners<Change<T>> listeners;
    /** Completes when the value reflects a snapshot from the server, or is closed. */
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    private final FollowedValues values;
    private final FollowedValues.Entry registration;

    private volatile T value;
    private volatile @Nullable String problem;
    /** The source of the value; null for the fallback. */
    private volatile @Nullable ConfigEntry good;

    private volatile @Nullable ConfigEntry seen;
    /** A separate object, so that the report can be withdrawn after this value has been garbage-collected. */
    private final AtomicReference<RefusalReports.@Nullable Reporting> refusal = new AtomicReference<>();

    private volatile boolean closed;

    /** Creates a value; {@code reading} throws an exception for data that are not valid. */
    ConfigValue(
            ConfigTree tree,
            FollowedValues values,
            RecipeClient client,
            String key,
            Function<byte[], T> reading,
            T fallback) {
        this.tree = tree;
        this.values = values;
        this.client = client;
        this.key = key;
        this.reading = reading;
        this.fallback = fallback;
        this.value = fallback;
        this.following = new SerialExecutor(client.runtime().callbackExecutor());
        this.asking = new BackgroundWork(client, tree.root(), following);
        this.listeners = new Listeners<>(following, client.runtime().callbackExecutor());
        boolean isKnown = tree.isKnown();
        take(tree.atFirst());
        take(tree.snapshot());
        if (isKnown) {
            loaded.complete(null);
        }
        this.registration = values.add(this, cleanup(loaded, refusal));
    }

    private static Runnable cleanup(
            CompletableFuture<Void> loaded, AtomicReference<RefusalReports.@Nullable Reporting> refusal) {
        return () -> {
            loaded.complete(null);
            withdraw(refusal);
        };
    }

    void update(ConfigSnapshot snapshot) {
        following.execute(() -> {
            take(snapshot);
            loaded.complete(null);
            values.review(this);
        });
    }

    /** {@return the key} */
    public String key() {
        return key;
    }

    /** {@return the last valid value} Does not block. */
    public T get() {
        return value;
    }

    /** {@return why the current data of the key are not used, or empty if they are} Does not block. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    /**
     * Calls a listener with the old and the new value after each change from now on. Calls are made in order, one at a
     * time, on the client's callback executor. Exceptions of the listener are logged. A slow listener does not delay
     * the value.
     *
     * @param listener the listener
     * @return the subscription; closing it ends the calls
     */
    public Subscription onChange(BiConsumer<? super T, ? super T> listener) {
        requireNonNull(listener, "listener");
        values.retain(registration, this);
        return listeners.add(change -> listener.accept(change.before(), change.after()));
    }

    /**
     * {@return a value that is computed from this one} It follows the same key and must be closed separately.
     *
     * @param function computes the new value; if it throws an exception, the data are not valid. Called at once with
     *     the fallback, and later on the client's callback executor
     * @param <R> the type of the computed value
     */
    public <R> ConfigValue<R> map(Function<? super T, ? extends R> function) {
        return tree.follow(key, bytes -> function.apply(reading.apply(bytes)), function.apply(fallback));
    }

    /** Stops following the key. Does not block. The value remains. */
    @Override
    public void close() {
        values.close(registration, this);
        end();
    }

    /** {@return whether the server is known not to have the key} */
    boolean isMissing() {
        return loaded.isDone() && seen == null && problem == null;
    }

    CompletableFuture<Void> loaded() {
        return loaded;
    }

    /** Withdraws the report to other processes. The value remains. */
    void end() {
        following.execute(() -> {
            closed = true;
            loaded.complete(null);
            asking.close();
            withdraw(refusal);
        });
    }

    @Override
    public String toString() {
        return "ConfigValue[" + key + ']'; // the value may be a secret
    }

    /** {@return the data to save for the key: the current ones, or the last valid ones} */
    ConfigEntry goodOne(ConfigEntry now) {
        ConfigEntry last = good;
        return last != null && read(now).isCompletedExceptionally() ? last : now;
    }

    private void take(ConfigSnapshot snapshot) {
        ConfigEntry now = tree.entryOf(snapshot, key).orElse(null);
        ConfigEntry last = seen;
        if (now == null && snapshot.isUnreadable(key)) {
            problem = "The client may not read the key";
            return;
        }
        if (closed || (now == null ? last == null : last != null && last.isSame(now))) {
            problem = last == null ? null : problem;
            return;
        }
        seen = now;
        if (now == null) {
            accept(null, fallback);
        } else {
            read(now).whenComplete((found, failure) -> {
                if (failure == null) {
                    accept(now, found);
                } else {
                    refuse(now, failure);
                }
            });
        }
    }

    private CompletableFuture<T> read(ConfigEntry entry) {
        return UserCode.call(() -> Objects.requireNonNull(reading.apply(entry.data()), "The codec returned null"));
    }

    private void accept(@Nullable ConfigEntry entry, T next) {
        problem = null;
        withdraw(refusal);
        become(entry, next);
    }

    private void become(@Nullable ConfigEntry entry, T next) {
        T old = value;
        good = entry;
        value = next;
        boolean same = UserCode.call(() -> Objects.equals(next, old))
                .exceptionally(broken -> false)
                .join();
        if (!same) {
            listeners.publish(new Change<>(old, next));
        }
    }

    private void refuse(ConfigEntry entry, Throwable failure) {
        String message = failure.getMessage();
        String reason = failure instanceof IllegalArgumentException && message != null ? message : failure.toString();
        problem = reason;
        LOG.warn("config-rejected root={} key={} reason={}", tree.root(), key, reason);
        withdraw(refusal);
        refusal.set(
                tree.refusalReports().report(new Refusal(key, client.runtime().processName(), reason), entry, good));
        askElsewhere();
    }

    /** Asks for the valid data of other processes if this one has none, however long an outage lasts. */
    private void askElsewhere() {
        if (good != null || problem == null) {
            return;
        }
        tree.refusalReports()
                .goodOne(key)
                .whenComplete((found, failure) -> following.execute(() -> {
                    if (failure == null) {
                        asking.succeeded();
                        found.ifPresent(this::adoptFromElsewhere);
                    } else if (Failures.mayPass(Failures.causeOf(failure))) {
                        asking.tryAgain(failure, this::askElsewhere);
                    }
                }));
    }

    /** The valid data of another process are the ones that this process would have if it had run at that time. */
    private void adoptFromElsewhere(ConfigEntry entry) {
        if (good == null && problem != null) {
            read(entry).thenAccept(found -> {
                become(entry, found);
                RefusalReports.Reporting report = refusal.get();
                if (report != null) { // the other process may be the next one to end
                    report.offer(entry);
                    tree.save();
                }
            });
        }
    }

    private static void withdraw(AtomicReference<RefusalReports.@Nullable Reporting> refusal) {
        RefusalReports.Reporting report = refusal.getAndSet(null);
        if (report != null) {
            report.close();
        }
    }

    private record Change<T>(T before, T after) {}
}
