package io.pinfold.locks;

import static java.util.Objects.requireNonNull;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Contention;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeasedCode;
import io.pinfold.framework.PlaceTerms;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A resource that belongs to the holder of a place in one queue. Each attempt is one {@link Contention}. Immutable.
 *
 * @param <L> the kind of lease
 */
final class ContentionLock<L extends Lease> implements ClientLock<L> {
    private final RecipeClient client;
    private final PlaceTerms options;
    private final LeaseKind<L> kind;

    ContentionLock(RecipeClient client, PlaceTerms options, LeaseKind<L> kind) {
        this.client = client;
        this.options = options;
        this.kind = kind;
    }

    /**
     * The differences between the kinds of leases. Called by the caller's thread or, for futures, on the client's
     * callback executor.
     */
    interface LeaseKind<L> {
        /** Called before a thread waits; throws an exception if it must not wait. */
        default void beforeWaiting() {}

        /** Converts the granted place to the caller's lease. */
        L granted(Lease place);

        /** Like {@link #granted}, for a thread that waited. */
        default L grantedToThread(Lease place) {
            return granted(place);
        }
    }

    @Override
    public L acquire() throws InterruptedException {
        Blocking.failIfInterrupted();
        kind.beforeWaiting();
        return kind.grantedToThread(
                Contention.enterInline(client, options).await().orElseThrow());
    }

    @Override
    public Optional<L> tryAcquire() throws InterruptedException {
        Blocking.failIfInterrupted();
        return Contention.enterInlineWithoutWaiting(client, options).await().map(kind::grantedToThread);
    }

    @Override
    public Optional<L> tryAcquire(Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        Blocking.failIfInterrupted();
        kind.beforeWaiting();
        return Contention.enterInline(client, options).await(timeout).map(kind::grantedToThread);
    }

    @Override
    public CompletableFuture<L> acquireAsync() {
        return Contention.enterInline(client, options)
                .toFuture(place ->
                        place.map(kind::granted).map(LeasedCode::checked).orElseThrow());
    }

    @Override
    public CompletableFuture<Optional<L>> tryAcquireAsync(Duration timeout) {
        requireNonNull(timeout, "timeout");
        return Contention.enterInline(client, options)
                .within(timeout)
                .toFuture(place -> place.map(kind::granted).map(LeasedCode::checked));
    }

    @Override
    public ClientRuntime runtime() {
        return client.runtime();
    }

    @Override
    public boolean isBlockedBy(String lease) {
        return ClientLock.excludes(lease, options);
    }

    @Override
    public Optional<L> acquireIfNested(ClientLock<L> self) throws InterruptedException {
        return options.names().marker().equals(ReadWriteQueue.READERS.marker())
                ? NestedRead.acquire(self, options.directory(), kind::grantedToThread)
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "ContentionLock[" + options.directory() + ", " + options.names().marker() + ']';
    }
}
