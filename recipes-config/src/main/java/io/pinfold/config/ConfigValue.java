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
 * this tree, otherwise the one in the {@linkplain ConfigTree.Builder#lastGood file}, otherwise the one that another
 * process still has. The fallback applies only if the key was created with the invalid data, or if a value of this tree
 * saw it missing. Otherwise {@link #get()} throws. {@link #problem()} returns the reason, the log has a warning, and {@link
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
    private final boolean isMapped;
    private final SerialExecutor following;
    private final BackgroundWork asking;
    private final Listeners<Change<T>> listeners;
    /** Completes when the value reflects a snapshot from the server, or is closed. */
    private final CompletableFuture<Void> loaded = new CompletableFuture<>();

    private final FollowedValues values;
    private final FollowedValues.Entry registration;

    private volatile T value;
    private volatile @Nullable String problem;
    /** The source of the value. */
    private volatile LastValid lastValid = new LastValid.Unknown();
    /** Set while the data are invalid and the last valid ones are unknown, so that {@code value} must not be returned. */
    private volatile @Nullable LastValidQuery query;
    /** Whether a reader got an exception instead of the value. Listeners then learn of the next value even if it is equal. */
    private volatile boolean hasThrown;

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
            T fallback,
            boolean isMapped) {
        this.tree = tree;
        this.values = values;
        this.client = client;
        this.key = key;
        this.reading = reading;
        this.fallback = fallback;
        this.isMapped = isMapped;
        this.value = fallback;
        this.following = new SerialExecutor(client.runtime().callbackExecutor());
        this.asking = new BackgroundWork(client, tree.root(), following);
        this.listeners = new Listeners<>(following, client.runtime().callbackExecutor());
        boolean isKnown = tree.isKnown();
        take(tree.atFirst(), false);
        take(tree.snapshot(), isKnown);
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
            take(snapshot, true);
            loaded.complete(null);
            values.review(this);
        });
    }

    /** {@return the key} */
    public String key() {
        return key;
    }

    /**
     * {@return the last valid value} Does not block, unless this process has seen only invalid data, as after a restart. It
     * then waits once for the value of another process, at most for the client's operation timeout.
     *
     * @throws IllegalStateException if the last valid value is still unknown, until the key is corrected or deleted
     */
    public T get() {
        LastValidQuery asked = query;
        return asked == null ? value : awaitOtherProcesses(asked);
    }

    /** Decodes the answer itself, because the caller may occupy the only thread that could adopt it. */
    private T awaitOtherProcesses(LastValidQuery asked) {
        Optional<T> theirs = asked.await()
                .map(this::read)
                .filter(decoded -> !decoded.isCompletedExceptionally())
                .map(CompletableFuture::join);
        if (query == null) {
            return value;
        }
        return theirs.orElseThrow(() -> {
            hasThrown = true;
            return new IllegalStateException("The setting " + key + " of " + tree.root() + " is invalid, and no process"
                    + " has reported its last valid value. Correct it, or delete it to use the default. Reason: "
                    + asked.reason());
        });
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
        return tree.follow(key, bytes -> function.apply(reading.apply(bytes)), function.apply(fallback), true);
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

    boolean isMapped() {
        return isMapped;
    }

    LastValid lastValid() {
        return lastValid;
    }

    /** {@return the latest data that this value has seen; null if the key was missing} */
    @Nullable
    ConfigEntry seen() {
        return seen;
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
        ConfigEntry last = good();
        return last != null && read(now).isCompletedExceptionally() ? last : now;
    }

    private @Nullable ConfigEntry good() {
        return lastValid instanceof LastValid.Data(ConfigEntry entry) ? entry : null;
    }

    private void take(ConfigSnapshot snapshot, boolean isFromServer) {
        ConfigEntry now = tree.entryOf(snapshot, key).orElse(null);
        ConfigEntry last = seen;
        if (now == null && snapshot.isUnreadable(key)) {
            problem = "The client may not read the key";
            return;
        }
        if (closed || (now == null ? last == null : last != null && last.isSame(now))) {
            problem = last == null ? null : problem;
            if (!closed && isFromServer && lastValid instanceof LastValid.Unknown && query == null) {
                lastValid = new LastValid.Fallback(); // the server confirms that the key is missing, or is new
            }
            return;
        }
        seen = now;
        if (now == null) {
            accept(new LastValid.Fallback(), fallback);
        } else {
            read(now).whenComplete((found, failure) -> {
                if (failure == null) {
                    accept(new LastValid.Data(now), found);
                } else {
                    refuse(now, failure, snapshot.entry(key).orElse(now), isFromServer);
                }
            });
        }
    }

    private CompletableFuture<T> read(ConfigEntry entry) {
        return UserCode.call(() -> Objects.requireNonNull(reading.apply(entry.data()), "The codec returned null"));
    }

    private void accept(LastValid source, T next) {
        problem = null;
        withdraw(refusal);
        become(source, next);
    }

    private void become(LastValid source, T next) {
        T old = value;
        lastValid = source;
        value = next;
        query = null;
        boolean same = UserCode.call(() -> Objects.equals(next, old))
                .exceptionally(broken -> false)
                .join();
        if (!same || hasThrown) {
            hasThrown = false;
            listeners.publish(new Change<>(old, next));
        }
    }

    /** @param published the key's own data, which differ from the refused ones in a rollout */
    private void refuse(ConfigEntry entry, Throwable failure, ConfigEntry published, boolean isFromServer) {
        String message = failure.getMessage();
        String reason = failure instanceof IllegalArgumentException && message != null ? message : failure.toString();
        problem = reason;
        LOG.warn("config-rejected root={} key={} reason={}", tree.root(), key, reason);
        if (!loaded.isDone() || lastValid instanceof LastValid.Unknown) {
            adoptFromTree(entry);
        }
        if (good() == null && !published.isSame(entry)) {
            adopt(published);
        }
        boolean isNewKey = entry.version() == 0 && published.version() == 0;
        if (isNewKey && lastValid instanceof LastValid.Unknown) {
            // The file's data may be outdated, so they do not vouch for the fallback after the server's first snapshot.
            become(isFromServer ? new LastValid.Fallback() : lastValid, fallback);
        }
        withdraw(refusal);
        refusal.set(
                tree.refusalReports().report(new Refusal(key, client.runtime().processName(), reason), entry, good()));
        if (good() == null) {
            CompletableFuture<Optional<ConfigEntry>> answer =
                    tree.refusalReports().goodOne(key);
            if (!isNewKey && lastValid instanceof LastValid.Unknown) {
                query = new LastValidQuery(client, reason, answer);
            }
            adoptWhenAnswered(answer);
        }
    }

    /** An application may create a value for each read, and other values of the tree know more than the file. */
    private void adoptFromTree(ConfigEntry refused) {
        switch (values.lastValid(this, refused)) {
            case LastValid.Data(ConfigEntry entry) -> adopt(entry);
            case LastValid.Fallback source -> become(source, fallback);
            case LastValid.Unknown _ -> {}
        }
    }

    private void adopt(ConfigEntry entry) {
        var _ = read(entry).thenAccept(found -> become(new LastValid.Data(entry), found));
    }

    /** Asks for the valid data of other processes again if this one still has none, however long an outage lasts. */
    private void askAgain() {
        if (good() == null && problem != null) {
            adoptWhenAnswered(tree.refusalReports().goodOne(key));
        }
    }

    private void adoptWhenAnswered(CompletableFuture<Optional<ConfigEntry>> answer) {
        var _ = answer.whenComplete((found, failure) -> following.execute(() -> {
            if (failure == null) {
                asking.succeeded();
                found.ifPresent(this::adoptFromElsewhere);
            } else if (Failures.mayPass(Failures.causeOf(failure))) {
                asking.tryAgain(failure, this::askAgain);
            }
        }));
    }

    /** The valid data of another process are the ones that this process would have if it had run at that time. */
    private void adoptFromElsewhere(ConfigEntry entry) {
        if (good() == null && problem != null) {
            read(entry).thenAccept(found -> {
                become(new LastValid.Data(entry), found);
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
