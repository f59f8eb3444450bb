package io.pinfold.locks;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.client.RecipeClient;
import io.pinfold.framework.BlockingRead;
import io.pinfold.framework.Lease;
import io.pinfold.framework.PlaceNames;
import io.pinfold.framework.PlaceTerms;
import io.pinfold.framework.Ranking;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock that any number of readers or a single writer may hold. First come, first served.
 *
 * <pre>{@code
 * DistributedReadWriteLock lock = DistributedReadWriteLock.at(client, "/locks/catalog");
 * try (WriteLease writing = lock.write().acquire()) {
 *     rebuild(writing.fencingToken());
 *     try (Lease reading = writing.downgrade()) { // no writer in between
 *         publish(reading);
 *     }
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> While a writer holds the lock, no other client does. The fencing token of a writer is larger
 * than that of every earlier lease; the token of a reader is larger than that of every earlier writer. Concurrent
 * readers have different tokens without a meaningful order. Readers do not overtake a waiting writer. Holders learn of
 * a loss like those of a {@link DistributedLock}.
 *
 * <p><b>Downgrade, no upgrade.</b> {@link WriteLease#downgrade()} turns a writer into a reader. A reader cannot become
 * a writer, because two of them would wait for each other for ever. A blocking call of {@link #write()} throws {@link
 * IllegalStateException} in a thread that holds a read lease from a blocking call of the same object.
 *
 * <p><b>Layout.</b> The same as for Apache Curator's {@code InterProcessReadWriteLock}, so both exclude each other on
 * the same path. Leases are not reentrant and belong to no thread. The cost is that of a {@link DistributedLock},
 * except that each handover lists all waiters.
 *
 * <p>Thread-safe. It holds nothing on the server and needs no closing.
 */
public final class DistributedReadWriteLock {
    private final RecipeClient client;
    private final String path;
    private final ClientLock<Lease> untrackedRead;
    private final ClientLock<WriteLease> untrackedWrite;
    private final ClientLock<Lease> read;
    private final ClientLock<WriteLease> write;
    private final LockRevocation revocation;

    private DistributedReadWriteLock(Builder builder) {
        this.client = builder.client;
        this.path = builder.path;
        this.revocation = new LockRevocation(client, path);
        byte[] owner = requireNonNullElseGet(builder.owner, client.runtime()::processName)
                .getBytes(StandardCharsets.UTF_8);
        List<Acl> acl = builder.acl;
        ReadLockThreads holds = new ReadLockThreads();
        this.untrackedRead = new ContentionLock<>(
                client, builder.terms(ReadWriteQueue.READERS, ReadWriteQueue.reading(), owner), new Reading(holds));
        this.untrackedWrite = new ContentionLock<>(
                client,
                builder.terms(ReadWriteQueue.WRITERS, ReadWriteQueue.writing(), owner),
                new ContentionLock.LeaseKind<>() {
                    @Override
                    public void beforeWaiting() {
                        holds.refuseUpgrade(path);
                    }

                    @Override
                    public WriteLease granted(Lease place) {
                        return new DowngradableLease(client, place, owner, acl, holds);
                    }
                });
        boolean hasListener = builder.revokeListener != null;
        ClientLock<Lease> reading = hasListener ? untrackedRead : TrackedAcquirable.of(client, untrackedRead, path);
        ClientLock<WriteLease> writing = hasListener
                ? untrackedWrite
                : new TrackedAcquirable<>(
                        client,
                        untrackedWrite,
                        List.of(path),
                        (lease, tracking) ->
                                new DowngradableLease(client, tracking.apply(path, lease), owner, acl, holds),
                        Lease::close);
        this.read = new HookedLock<>(
                reading, List.of(path), () -> holds.leaseOfCaller().isPresent());
        this.write = new HookedLock<>(writing, List.of(path));
    }

    /** {@return one of the two locks, for recipes that track its leases themselves} */
    ClientLock<? extends Lease> untracked(boolean isForWriting) {
        return isForWriting ? untrackedWrite : untrackedRead;
    }

    /** Remembers the threads of readers, so that no thread waits for itself. */
    private record Reading(ReadLockThreads holds) implements ContentionLock.LeaseKind<Lease> {
        @Override
        public Lease granted(Lease place) {
            return place;
        }

        @Override
        public Lease grantedToThread(Lease place) {
            return holds.add(place);
        }
    }

    /**
     * {@return the lock at a path, with default settings}
     *
     * @param client the client whose session owns the leases
     * @param path the znode of the lock; if it is missing, it is created as a container, with its parents
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static DistributedReadWriteLock at(RecipeClient client, String path) {
        return builder(client, path).build();
    }

    /**
     * {@return a builder for a lock with other settings}
     *
     * @param client the client whose session owns the leases
     * @param path the znode of the lock
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static Builder builder(RecipeClient client, String path) {
        return new Builder(client, path);
    }

    /** {@return the path of the lock's znode} */
    public String path() {
        return path;
    }

    /**
     * {@return the lock for readers, which share it}
     *
     * <p>A blocking form of {@code withLock} can run inside another one of the same thread, client and path. It asks once
     * for a lease of its own. If a writer is waiting, or the servers are unreachable or full, it runs under a view of the
     * outer lease instead, with the same fencing token. Closing the view releases nothing, and a loss ends both calls. If
     * you close the outer lease meanwhile, the view's state becomes {@code LOST} and the inner call fails, but its work
     * is not notified.
     *
     * <p>A nested {@code acquire}, asynchronous call or {@link LockSet} queues behind a waiting writer, and can deadlock.
     */
    public Acquirable<Lease> read() {
        return read;
    }

    /**
     * {@return the lock for writers, which exclude all others}
     *
     * <p>Its blocking calls throw {@link IllegalStateException} in a thread that holds a read lease from a blocking
     * call of this object.
     */
    public Acquirable<WriteLease> write() {
        return write;
    }

    /**
     * {@return the holders and the waiters, in order} Takes two round trips.
     *
     * @throws io.pinfold.PinfoldException if the read fails
     */
    public ReadWriteLockView inspect() {
        return BlockingRead.await(this::inspectAsync, path);
    }

    /** {@return a future of the holders and the waiters, in order; completes on the client's callback executor} */
    public CompletableFuture<ReadWriteLockView> inspectAsync() {
        return LockPlace.readAll(client, path, ReadWriteQueue.READERS)
                .thenCombine(LockPlace.readAll(client, path, ReadWriteQueue.WRITERS), ReadWriteLockView::of);
    }

    /**
     * Asks the owner of a place to release it, like {@link DistributedLock#requestRevocation}.
     *
     * @param place a place from {@link #inspect()}
     * @return a future of whether the place still existed
     * @throws IllegalArgumentException if the place belongs to another lock
     */
    public CompletableFuture<Boolean> requestRevocation(LockPlace place) {
        return revocation.requestRevocation(place);
    }

    /**
     * Releases a place of any owner, like {@link DistributedLock#forceRelease}.
     *
     * @param place a place from {@link #inspect()}
     * @return a future of whether the place still existed
     * @throws IllegalArgumentException if the place belongs to another lock
     */
    public CompletableFuture<Boolean> forceRelease(LockPlace place) {
        return revocation.forceRelease(place);
    }

    @Override
    public String toString() {
        return "DistributedReadWriteLock[" + path + ']';
    }

    /** Options of a read-write lock. Not thread-safe. */
    public static final class Builder {
        private final RecipeClient client;
        private final String path;
        private List<Acl> acl = Acl.OPEN;
        private @Nullable String owner;
        private @Nullable Consumer<Lease> revokeListener;

        private Builder(RecipeClient client, String path) {
            this.client = requireNonNull(client, () -> "The client for " + path + " is null");
            this.path = ZnodePath.check(path);
        }

        /**
         * Sets the name that identifies this process as a holder or waiter.
         *
         * @param text the owner's name in {@link DistributedReadWriteLock#inspect()}; {@code host/pid} by default
         * @return this builder
         */
        public Builder owner(String text) {
            this.owner = text;
            return this;
        }

        /**
         * Sets who may access the lock.
         *
         * @param entries the access control list of the lock's znodes; by default, that of the client.
         *     All users of the lock must be able to create, read and delete children of its znode
         * @return this builder
         */
        public Builder acl(List<Acl> entries) {
            this.acl = List.copyOf(requireNonNull(entries, "entries"));
            return this;
        }

        /**
         * Sets a listener for other clients' requests to release the lock.
         *
         * @param listener called with the lease when another client requests its release. It should stop the work and
         *     close the lease. Calls are made in order, one at a time, on the client's callback executor. Not called
         *     for a lease from a downgrade
         * @return this builder
         */
        public Builder onRevokeRequested(Consumer<Lease> listener) {
            this.revokeListener = listener;
            return this;
        }

        /** {@return the lock} */
        public DistributedReadWriteLock build() {
            return new DistributedReadWriteLock(this);
        }

        private PlaceTerms terms(PlaceNames names, Ranking ranking, byte[] data) {
            return PlaceTerms.exclusive(path, names)
                    .withRanking(ranking)
                    .withData(data)
                    .withAcl(acl)
                    .withOnDataChanged(LockRevocation.revocations(client, revokeListener));
        }
    }
}
