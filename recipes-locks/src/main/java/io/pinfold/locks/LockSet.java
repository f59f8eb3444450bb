package io.pinfold.locks;

import static java.util.Collections.unmodifiableSortedMap;
import static java.util.Objects.requireNonNull;

import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeasedCode;
import io.pinfold.framework.PendingAcquire;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Several locks that are acquired together, in a fixed order and within one timeout.
 *
 * <pre>{@code
 * try (LeaseSet both = LockSet.of(client, "/locks/a", "/locks/b").acquire()) {
 *     transfer(both.fencingToken("/locks/a"), both.fencingToken("/locks/b"));
 * }
 * }</pre>
 *
 * <p>The locks are always acquired in the order of their paths, so two sets with common locks cannot deadlock. This
 * holds among programs that use sets, or that acquire single locks in the same order. Apache Curator's {@code
 * InterProcessMultiLock} uses the order of its caller.
 *
 * <p>An attempt holds the first locks while it waits for the next ones. If one of them is lost in the meantime, it
 * releases all and starts again. It takes as many round trips as there are locks.
 *
 * <p>Immutable and thread-safe. It holds nothing on the server and needs no closing.
 */
public final class LockSet implements Acquirable<LeaseSet> {
    private static final Duration NO_LIMIT = ChronoUnit.FOREVER.getDuration();

    private final RecipeClient client;
    private final SortedMap<String, ClientLock<? extends Lease>> locks;
    private final ClientLock<LeaseSet> tracked;

    private LockSet(Builder builder) {
        this.client = builder.client;
        this.locks = new TreeMap<>(builder.locks);
        this.tracked = new HookedLock<>(
                new TrackedAcquirable<>(client, new Attempts(), paths(), LeaseSet::map, LeaseSet::close), paths());
    }

    /**
     * {@return a set of exclusive locks}
     *
     * @param client the client whose session owns the leases
     * @param paths the znodes of the locks, like for {@link DistributedLock#at}; at least one, and all different
     * @throws IllegalArgumentException if there is no path, or a path occurs twice
     * @throws io.pinfold.BadArgumentsException if a path is not valid
     */
    public static LockSet of(RecipeClient client, String... paths) {
        requireNonNull(paths, "paths");
        Builder builder = builder(client);
        for (String path : paths) {
            builder.lock(path);
        }
        return builder.build();
    }

    /**
     * {@return a builder for a set with locks of different kinds}
     *
     * @param client the client whose session owns the leases
     */
    public static Builder builder(RecipeClient client) {
        return new Builder(client);
    }

    /** {@return the paths of the locks, in the order of acquisition} */
    public List<String> paths() {
        return List.copyOf(locks.keySet());
    }

    @Override
    public LeaseSet acquire() throws InterruptedException {
        return tracked.acquire();
    }

    @Override
    public Optional<LeaseSet> tryAcquire() throws InterruptedException {
        return tracked.tryAcquire();
    }

    @Override
    public Optional<LeaseSet> tryAcquire(Duration timeout) throws InterruptedException {
        return tracked.tryAcquire(timeout);
    }

    @Override
    public CompletableFuture<LeaseSet> acquireAsync() {
        return tracked.acquireAsync();
    }

    @Override
    public CompletableFuture<Optional<LeaseSet>> tryAcquireAsync(Duration timeout) {
        return tracked.tryAcquireAsync(timeout);
    }

    private static LeaseSet checked(LeaseSet set) {
        set.leases().forEach(LeasedCode::checked);
        return set;
    }

    private PendingAcquire<LeaseSet> begin(Duration timeout) {
        return LockSetAttempt.begin(client, unmodifiableSortedMap(locks), timeout);
    }

    @Override
    public <E extends Exception> void withLock(Work<? super LeaseSet, E> work) throws E, InterruptedException {
        tracked.withLock(work);
    }

    @Override
    public <T, E extends Exception> T callWithLock(Computation<? super LeaseSet, T, E> work)
            throws E, InterruptedException {
        return tracked.callWithLock(work);
    }

    @Override
    public <E extends Exception> boolean tryWithLock(Duration timeout, Work<? super LeaseSet, E> work)
            throws E, InterruptedException {
        return tracked.tryWithLock(timeout, work);
    }

    @Override
    public <T> CompletableFuture<T> withLockAsync(Computation<? super LeaseSet, ? extends CompletionStage<T>, ?> work) {
        return tracked.withLockAsync(work);
    }

    @Override
    public String toString() {
        return "LockSet" + paths();
    }

    /** Starts an attempt for each call. Immutable. */
    private final class Attempts implements ClientLock<LeaseSet> {
        @Override
        public ClientRuntime runtime() {
            return client.runtime();
        }

        @Override
        public boolean isBlockedBy(String lease) {
            return locks.values().stream().anyMatch(lock -> lock.isBlockedBy(lease));
        }

        @Override
        public LeaseSet acquire() throws InterruptedException {
            Blocking.failIfInterrupted();
            return begin(NO_LIMIT).await().orElseThrow();
        }

        @Override
        public Optional<LeaseSet> tryAcquire() throws InterruptedException {
            Blocking.failIfInterrupted();
            return begin(Duration.ZERO).await();
        }

        @Override
        public Optional<LeaseSet> tryAcquire(Duration timeout) throws InterruptedException {
            requireNonNull(timeout, "timeout");
            Blocking.failIfInterrupted();
            return begin(timeout).await();
        }

        @Override
        public CompletableFuture<LeaseSet> acquireAsync() {
            return begin(NO_LIMIT).toFuture(set -> checked(set.orElseThrow()));
        }

        @Override
        public CompletableFuture<Optional<LeaseSet>> tryAcquireAsync(Duration timeout) {
            requireNonNull(timeout, "timeout");
            return begin(timeout).toFuture(set -> set.map(LockSet::checked));
        }
    }

    /** The locks of a set. Not thread-safe. */
    public static final class Builder {
        private final RecipeClient client;
        private final SortedMap<String, ClientLock<? extends Lease>> locks = new TreeMap<>();

        private Builder(RecipeClient client) {
            this.client = requireNonNull(client, "client");
        }

        /**
         * Adds an exclusive lock to the set.
         *
         * @param path the path of an exclusive lock, like for {@link DistributedLock#at}
         * @return this builder
         */
        public Builder lock(String path) {
            return add(path, DistributedLock.at(client, path).untracked());
        }

        /**
         * Adds a read lock to the set.
         *
         * @param path the path of a read-write lock to acquire as a reader
         * @return this builder
         */
        public Builder read(String path) {
            return add(path, DistributedReadWriteLock.at(client, path).untracked(false));
        }

        /**
         * Adds a write lock to the set.
         *
         * @param path the path of a read-write lock to acquire as a writer
         * @return this builder
         */
        public Builder write(String path) {
            return add(path, DistributedReadWriteLock.at(client, path).untracked(true));
        }

        /**
         * {@return the set}
         *
         * @throws IllegalArgumentException if no lock was added
         */
        public LockSet build() {
            if (locks.isEmpty()) {
                throw new IllegalArgumentException("A lock set must have at least one lock");
            }
            return new LockSet(this);
        }

        private Builder add(String path, ClientLock<? extends Lease> lock) {
            if (locks.put(path, lock) != null) {
                throw new IllegalArgumentException(
                        "The lock " + path + " is in the set twice, and would wait for itself");
            }
            return this;
        }
    }
}
