package io.pinfold.locks;

import static java.util.Objects.requireNonNull;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Lease;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.framework.Waiting;
import io.pinfold.internal.lease.AcceptedCalls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A number of equal permits for processes on a network.
 *
 * <pre>{@code
 * DistributedSemaphore reports = DistributedSemaphore.builder(client, "/limits/reports").permits(8).build();
 * try (Permits three = reports.acquire(3)) { // all three or none
 *     run(three.count());
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> The permits that are held never exceed the size, except for those granted before the semaphore
 * was made smaller. A caller gets several permits at once: it never holds some while it waits for more. Callers of one
 * permit overtake each other only if a permit remains for each earlier one. All other callers, including those of
 * Curator, neither overtake nor are overtaken. A fencing token exceeds those of all acquisitions that returned before this one began.
 * Holders learn of a loss like those of a {@link
 * DistributedLock}, before the server can grant the permits to another client.
 *
 * <p><b>Size.</b> The first user stores the size with the semaphore. A process with another configured size gets a
 * {@link SizeMismatchException} instead of permits. Once {@link #resize} has changed the size, the stored size
 * applies whatever a process has configured, and each client logs a difference once.
 *
 * <p><b>Layout.</b> The same as for Apache Curator's {@code InterProcessSemaphoreV2}, so both share the permits on the
 * same path. Curator ignores the stored size unless it is in a {@code SharedCount}, see {@link Builder#sharedCount}.
 *
 * <p>The methods of {@link Acquirable} acquire single permits; {@link #permits(int)} acquires several at once.
 * Immutable and thread-safe. The object needs no closing, but the znode with the stored size is persistent. If you use
 * a semaphore for each entity, delete its path together with the entity.
 *
 * <p>As in Curator, every child of the znode {@code leases} counts as a permit, whatever its name.
 *
 * <p><b>Cost.</b> Waiting for a permit of a full semaphore costs about 20 requests, with 20 permits as with 200. Some
 * replies list all granted permits, so their size grows with the semaphore.
 */
public final class DistributedSemaphore implements Acquirable<Permits> {
    private final RecipeClient client;
    private final SemaphoreOptions options;
    private final Acquirable<Permits> one;

    private DistributedSemaphore(Builder builder) {
        this.client = builder.client;
        this.options = builder.options();
        this.one = permits(1);
    }

    /**
     * {@return the semaphore at a path, with the stored size}
     *
     * @param client the client whose session owns the permits
     * @param path the znode of the semaphore
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static DistributedSemaphore at(RecipeClient client, String path) {
        return builder(client, path).build();
    }

    /**
     * {@return a builder for a semaphore with other settings}
     *
     * @param client the client whose session owns the permits
     * @param path the znode of the semaphore; created with its parents if it is missing
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static Builder builder(RecipeClient client, String path) {
        return new Builder(client, path);
    }

    /** {@return the path of the semaphore's znode} */
    public String path() {
        return options.path();
    }

    /**
     * {@return a resource that consists of several permits, which are acquired at once}
     *
     * <p>Acquiring fails with {@link IllegalArgumentException} if the semaphore has fewer permits, with {@link
     * SizeMismatchException} if the stored size was never changed and differs from the configured one, and with
     * {@link IllegalStateException} if no size is known or the znode has other data. It fails with {@link
     * io.pinfold.BadArgumentsException} if the permits do not fit into one request, which takes about 9,000 by default.
     *
     * @param count the number of permits, at least 1
     */
    public Acquirable<Permits> permits(int count) {
        if (count < 1) {
            throw new IllegalArgumentException(
                    "The number of permits of " + path() + " must be at least 1, not " + count);
        }
        AttemptedAcquirable<Permits> several = () -> PermitAttempt.begin(client, options, count);
        return new TrackedAcquirable<>(
                client,
                several,
                List.of(), // threads often pass permits on, and wait for the next
                (permits, tracking) -> new HeldPermits(tracking.apply(path(), permits), count),
                Lease::close);
    }

    /**
     * Acquires several permits at once. Waits without a limit.
     *
     * @param count the number of permits, at least 1
     * @return the permits
     * @throws IllegalArgumentException if the semaphore has fewer permits
     * @throws IllegalStateException like {@link #permits(int)}
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Permits acquire(int count) throws InterruptedException {
        return permits(count).acquire();
    }

    @Override
    public Permits acquire() throws InterruptedException {
        return one.acquire();
    }

    /**
     * Acquires a permit if one is free that no earlier waiter needs. While others are being served, it waits up to a
     * second for its turn.
     *
     * @return the permit, or empty
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     * @throws io.pinfold.PinfoldException if no server answers; the attempt is withdrawn
     */
    @Override
    public Optional<Permits> tryAcquire() throws InterruptedException {
        return one.tryAcquire();
    }

    @Override
    public Optional<Permits> tryAcquire(Duration timeout) throws InterruptedException {
        return one.tryAcquire(timeout);
    }

    @Override
    public CompletableFuture<Permits> acquireAsync() {
        return one.acquireAsync();
    }

    @Override
    public CompletableFuture<Optional<Permits>> tryAcquireAsync(Duration timeout) {
        return one.tryAcquireAsync(timeout);
    }

    /**
     * Changes the number of permits for all processes. Granted permits stay valid, so a smaller size takes effect when
     * enough have been released.
     *
     * @param size the new number of permits, at least 0
     * @throws io.pinfold.PinfoldException if the change fails
     */
    public void resize(int size) {
        Waiting.forChange(() -> beginResize(size), path());
    }

    /**
     * Changes the number of permits, without blocking.
     *
     * @param size the new number of permits, at least 0
     * @return a future that completes when the size is stored, and fails like {@link #resize}
     */
    public CompletableFuture<Void> resizeAsync(int size) {
        return AcceptedCalls.beforeClosing(client.runtime(), path(), beginResize(size));
    }

    private CompletableFuture<Void> beginResize(int size) {
        if (size < 0) {
            throw new IllegalArgumentException(
                    "The size of the semaphore " + path() + " must not be negative: " + size);
        }
        return Failures.unwrapped(
                new SemaphoreSizeStore(async(), options).change(size).thenApply(stored -> null));
    }

    /**
     * {@return the size, the granted permits and the waiters} Takes two round trips.
     *
     * @throws io.pinfold.NoNodeException if the semaphore has never been used
     * @throws io.pinfold.PinfoldException if the read fails
     */
    public SemaphoreView inspect() {
        return BlockingRead.await(this::inspectAsync, path());
    }

    /**
     * {@return a future of the size, the granted permits and the waiters; completes on the client's callback executor}
     */
    public CompletableFuture<SemaphoreView> inspectAsync() {
        CompletableFuture<Integer> size = async().get(options.size().path(), null)
                .thenApply(node -> {
                    SemaphoreSize.Stored stored = options.size().read(node.data());
                    return stored == null ? options.size().declared().orElse(0) : stored.now();
                });
        CompletableFuture<List<LockPlace>> given =
                LockPlace.readAll(client, options.leases(), SemaphoreOptions.LEASE_NAMES);
        CompletableFuture<List<LockPlace>> waiting =
                LockPlace.readAll(client, options.locks(), SemaphoreOptions.QUEUE_NAMES);
        return Failures.unwrapped(size.thenCombine(
                        given, (many, permits) -> new SemaphoreView(many, permits, List.of()))
                .thenCombine(waiting, (view, waiters) -> new SemaphoreView(view.size(), view.permits(), waiters)));
    }

    /**
     * Releases a permit, or the place of a waiter, of any owner, like {@link DistributedLock#forceRelease}. An owner
     * that acquired several permits at once loses all of them.
     *
     * @param place a place from {@link #inspect()}
     * @return a future of whether the place still existed
     * @throws IllegalArgumentException if the place does not belong to this semaphore
     */
    public CompletableFuture<Boolean> forceRelease(LockPlace place) {
        String directory = ZnodePath.parent(place.path());
        return new LockRevocation(client, directory.equals(options.locks()) ? directory : options.leases())
                .forceRelease(place);
    }

    @Override
    public <E extends Exception> void withLock(Work<? super Permits, E> work) throws E, InterruptedException {
        one.withLock(work);
    }

    @Override
    public <T, E extends Exception> T callWithLock(Computation<? super Permits, T, E> work)
            throws E, InterruptedException {
        return one.callWithLock(work);
    }

    @Override
    public <E extends Exception> boolean tryWithLock(Duration timeout, Work<? super Permits, E> work)
            throws E, InterruptedException {
        return one.tryWithLock(timeout, work);
    }

    @Override
    public <T> CompletableFuture<T> withLockAsync(Computation<? super Permits, ? extends CompletionStage<T>, ?> work) {
        return one.withLockAsync(work);
    }

    @Override
    public String toString() {
        return "DistributedSemaphore[" + path() + ']';
    }

    private AsyncClient async() {
        return client.async(new SerialExecutor(client.runtime().callbackExecutor()));
    }

    /** Options of a semaphore. Not thread-safe. */
    public static final class Builder {
        private final RecipeClient client;
        private final String path;
        private OptionalInt permits = OptionalInt.empty();
        private List<Acl> acl = Acl.OPEN;
        private @Nullable String owner;
        private @Nullable String sharedCount;

        private Builder(RecipeClient client, String path) {
            this.client = requireNonNull(client, () -> "The client for " + path + " is null");
            this.path = ZnodePath.check(path);
        }

        /**
         * Sets the size of the semaphore.
         *
         * @param size the number of permits, at least 1. The first user stores it, and later ones must agree until
         *     the semaphore is resized. Without it, the stored size applies
         * @return this builder
         */
        public Builder permits(int size) {
            if (size < 1) {
                throw new IllegalArgumentException(
                        "The initial size of the semaphore " + path + " must be at least 1, not " + size);
            }
            this.permits = OptionalInt.of(size);
            return this;
        }

        /**
         * Reads the size of the semaphore from a shared counter.
         *
         * @param znode the znode of an Apache Curator {@code SharedCount} with the size, if Curator's programs use one;
         *     {@link #permits} is then only the initial value
         * @return this builder
         * @throws io.pinfold.BadArgumentsException if the path is not valid
         */
        public Builder sharedCount(String znode) {
            this.sharedCount = ZnodePath.check(znode);
            return this;
        }

        /**
         * Sets the name that identifies this process as a holder or waiter.
         *
         * @param text the owner's name in {@link DistributedSemaphore#inspect()}; {@code host/pid} by default
         * @return this builder
         */
        public Builder owner(String text) {
            this.owner = text;
            return this;
        }

        /**
         * Sets who may access the semaphore.
         *
         * @param entries the access control list of the semaphore's znodes; by default, that of the client
         * @return this builder
         */
        public Builder acl(List<Acl> entries) {
            this.acl = List.copyOf(requireNonNull(entries, "entries"));
            return this;
        }

        /** {@return the semaphore} */
        public DistributedSemaphore build() {
            return new DistributedSemaphore(this);
        }

        private SemaphoreOptions options() {
            SemaphoreSize size = sharedCount == null
                    ? new SemaphoreSize(path, SemaphoreSize.Format.TEXT, permits)
                    : new SemaphoreSize(sharedCount, SemaphoreSize.Format.SHARED_COUNT, permits);
            byte[] data = (owner == null ? client.runtime().processName() : owner).getBytes(StandardCharsets.UTF_8);
            return new SemaphoreOptions(path, size, data, acl);
        }
    }
}
