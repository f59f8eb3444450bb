package io.pinfold.groups;

import static java.util.Objects.requireNonNull;

import io.pinfold.ClientClosedException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Subscription;
import io.pinfold.client.UserCode;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Failures;
import io.pinfold.framework.Freshness;
import io.pinfold.framework.NodeChange;
import io.pinfold.framework.TreeChange;
import io.pinfold.framework.TreeSnapshot;
import io.pinfold.framework.WatchedTree;
import io.pinfold.internal.InitialLoad;
import io.pinfold.internal.ListenerHandle;
import io.pinfold.internal.Timers;
import io.pinfold.internal.lease.ApplicationCodec;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.RecipeLifetime;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group of processes that know each other and each other's data.
 *
 * <pre>{@code
 * try (Group<String> group = Group.at(client, "/groups/workers", Codec.TEXT);
 *         Membership<String> me = group.join("worker-7", "10.0.0.7:8080")) {
 *     group.onChange(change -> ring.rebuild(change.members().ids()));
 *     ...
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> Each view is the group as it was after some transaction, with the exception in {@link
 * Members#exact()}; later views are never older. Listeners learn of each change, or of a later one of the same member.
 * A member that left and joined again is reported as both. A member remains until it leaves or its session ends, and
 * joins again in the next session. An id that is in use is refused to others.
 *
 * <p><b>Lost connections.</b> The last view remains, and {@link #freshness()} returns its age. Other processes see a
 * disconnected member until its session ends.
 *
 * <p><b>Layout.</b> The same as for Apache Curator's {@code GroupMember}, so members with either library see each
 * other: each member has a child with its id as the name and its payload as the data. The cost is one watch, and one
 * read for each change.
 *
 * <p>Thread-safe.
 *
 * @param <T> the type of the members' data
 */
public final class Group<T> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Group.class);

    private final RecipeClient client;
    private final String path;
    private final Codec<T> codec;
    /** Decides on persistent znodes: they stay when a tree is copied by hand, and belong to no process. */
    private final Predicate<Node> isMember;

    private final WatchedTree tree;
    private final Joining<T> joining;
    private volatile @Nullable Seen<T> seen;
    private final RecipeLifetime lifetime;

    /**
     * Creates a group.
     *
     * @param isPersistentMember whether a persistent znode is a member
     */
    Group(RecipeClient client, String path, Codec<T> codec, Predicate<Node> isPersistentMember) {
        this.client = requireNonNull(client, () -> "The client for " + path + " is null");
        this.path = ZnodePath.check(path);
        this.codec = new ApplicationCodec<>(codec);
        this.isMember = node -> node.stat().isEphemeral() || isPersistentMember.test(node);
        this.lifetime = LeaseRunner.newLifetime(client.runtime());
        this.joining = new Joining<>(client, path, this.codec);
        this.tree = WatchedTree.builder(client, path).maxDepth(1).build();
    }

    /**
     * {@return the group at a path, which it watches from now on}
     *
     * @param client the client that watches and joins
     * @param path the znode of the group; if it is missing, the first member creates it as a container, with its
     *     parents
     * @param codec encodes and decodes the members' data
     * @param <T> the type of the members' data
     * @throws io.pinfold.BadArgumentsException if the path is not valid
     */
    public static <T> Group<T> at(RecipeClient client, String path, Codec<T> codec) {
        return new Group<>(client, path, codec, persistent -> false);
    }

    /** {@return the path of the group's znode} */
    public String path() {
        return path;
    }

    /**
     * Joins, also after an outage.
     *
     * @param id the id of the new member, which must be the name of a znode
     * @param payload the data of the new member
     * @return the membership
     * @throws DuplicateMemberException if the id is in use, perhaps by the previous session of this process; see {@link
     *     #join(String, Object, Duration)}
     * @throws io.pinfold.QuotaExceededException if the servers' disks are nearly full, or a quota or limit is reached;
     *     the call does not wait for free space
     * @throws io.pinfold.PinfoldException if the client lacks permission to join, or is closed
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Membership<T> join(String id, T payload) throws InterruptedException {
        Blocking.failIfInterrupted();
        requireOpen();
        return joining.await(id, payload, null);
    }

    /**
     * Joins, and waits while another member has the id. A process that was killed remains a member until its session
     * ends, so its successor with the same id needs this.
     *
     * @param id the id of the new member
     * @param payload the data of the new member
     * @param patience how long to wait until the id is free; zero asks the server once
     * @return the membership
     * @throws DuplicateMemberException if the id remained in use
     * @throws io.pinfold.ConnectionLostException if no server answered
     * @throws io.pinfold.QuotaExceededException if the servers' disks are nearly full, or a quota or limit is reached;
     *     the call does not wait for free space
     * @throws io.pinfold.PinfoldException if the client lacks permission to join, or is closed
     * @throws InterruptedException if the thread is interrupted; the attempt is withdrawn
     */
    public Membership<T> join(String id, T payload, Duration patience) throws InterruptedException {
        requireNonNull(patience, "patience");
        Blocking.failIfInterrupted();
        requireOpen();
        return joining.await(id, payload, patience);
    }

    /**
     * Joins without blocking.
     *
     * @param id the id of the new member
     * @param payload the data of the new member
     * @return a future that completes like {@link #join(String, Object)}, on the client's callback executor. Cancelling
     *     or completing the future withdraws the attempt
     */
    public CompletableFuture<Membership<T>> joinAsync(String id, T payload) {
        if (!lifetime.calls().isGranted()) {
            return CompletableFuture.failedFuture(isClosed());
        }
        return joining.toFuture(id, payload, null, joined -> joined);
    }

    /**
     * Joins without blocking, and waits while another member has the id.
     *
     * @param id the id of the new member
     * @param payload the data of the new member
     * @param patience how long to wait until the id is free
     * @return a future that completes like {@link #join(String, Object, Duration)}, on the client's callback executor.
     *     Cancelling or completing the future withdraws the attempt
     */
    public CompletableFuture<Membership<T>> joinAsync(String id, T payload, Duration patience) {
        requireNonNull(patience, "patience");
        if (!lifetime.calls().isGranted()) {
            return CompletableFuture.failedFuture(isClosed());
        }
        return joining.toFuture(id, payload, patience, joined -> joined);
    }

    /**
     * {@return a future of the first view, which completes on the client's callback executor, however long that takes,
     * and fails like {@link WatchedTree#ready()}}
     */
    public CompletableFuture<Members<T>> ready() {
        return Failures.unwrapped(tree.ready().thenApply(this::view));
    }

    /**
     * Waits until the group is {@linkplain #ready ready}, also in a simulated test.
     *
     * @param timeout the maximum time to wait
     * @throws io.pinfold.ConnectionLostException if the timeout passes first; loading continues in the background
     * @throws io.pinfold.PinfoldException if {@link #ready()} fails
     * @throws InterruptedException if the thread is interrupted
     */
    public void awaitReady(Duration timeout) throws InterruptedException {
        InitialLoad.await(ready(), path, timeout);
    }

    /** {@return the latest view; empty until the group is {@linkplain #ready ready}} Does not block. */
    public Members<T> members() {
        return view(tree.snapshot());
    }

    /** {@return whether the view is up to date, and if not, its age} Does not block. */
    public Freshness freshness() {
        return tree.freshness();
    }

    /**
     * Waits until the group has a number of members. Without a connection the last view counts if it has enough members, although
     * they may have left since: see {@link #freshness()}.
     *
     * @param size the minimum number of members
     * @param timeout how long to wait; zero asks the server once
     * @return the group at that moment, or empty if members were missing in time
     * @throws io.pinfold.ConnectionLostException if no server answered, unless the session is only suspended
     * @throws io.pinfold.ClientClosedException if the group or the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    public Optional<Members<T>> awaitSize(int size, Duration timeout) throws InterruptedException {
        Blocking.failIfInterrupted();
        requireOpen();
        return RepeatableWait.atMost(client, path, timeout, othersMissing -> {
                    tree.upToDate().thenAccept(now -> {
                        if (members(now) < size) {
                            othersMissing.run();
                        }
                    });
                    return tree.when(now -> members(now) >= size);
                })
                .map(this::view);
    }

    /**
     * Calls a listener with each change; the first call has all members, when the group is ready. Calls are made in
     * order, one at a time, on the client's callback executor. Exceptions of the listener are logged. A view
     * that is not {@linkplain Members#exact() exact} is followed by an exact one, even if no member has changed.
     *
     * @param listener the listener
     * @return the subscription; closing it ends the calls
     */
    public Subscription onChange(Consumer<MembersChange<T>> listener) {
        requireNonNull(listener, "listener");
        Views<T> views = new Views<>();
        // Not the view after each step: a thousand members may join at once, and each view contains all of them.
        return tree.onChange(step -> views.next(view(tree.snapshot()), listener));
    }

    /**
     * Calls a listener when no member has joined or left for a time, so that a rolling restart or several arrivals are one
     * change. New data of a member do not prolong the wait; they are reported after it, too. The first call has all
     * members. Calls are made like those of {@link #onChange}.
     *
     * <p>Nothing is reported in the meantime, not even a crashed member, and a member in a restart loop can delay the
     * call indefinitely.
     *
     * @param quiet how long no member must join or leave
     * @param listener called with the difference to the last call
     * @return the subscription; closing it ends the calls
     */
    public Subscription onSettled(Duration quiet, Consumer<MembersChange<T>> listener) {
        requireNonNull(quiet, "quiet");
        requireNonNull(listener, "listener");
        return new Settling(quiet, listener).calls;
    }

    /**
     * Stops watching, and accepts no more joins. Does not block. Memberships remain until they are closed. Closing it
     * twice has no effect.
     */
    @Override
    public void close() {
        lifetime.close();
        tree.close();
    }

    @Override
    public String toString() {
        return "Group[" + path + ", " + freshness() + ']';
    }

    private void requireOpen() {
        if (!lifetime.calls().isGranted()) {
            throw isClosed();
        }
    }

    private ClientClosedException isClosed() {
        return new ClientClosedException(path, "The Group object for " + path + " is closed");
    }

    private int members(TreeSnapshot snapshot) {
        return (int) snapshot.below(path).stream().filter(isMember).count();
    }

    /** Reuses unchanged members of the last view, because decoding runs users' code and there may be many members. */
    private Members<T> view(TreeSnapshot snapshot) {
        Seen<T> last = seen;
        if (last != null && last.snapshot == snapshot) {
            return last.members;
        }
        SortedMap<String, Member<T>> byId = new TreeMap<>();
        for (Node node : snapshot.below(path)) {
            String id = ZnodePath.name(node.path());
            Member<T> known = last == null ? null : last.members.byId().get(id);
            if (known != null && known.isAt(node.stat())) {
                byId.put(id, known);
            } else if (isMember.test(node)) {
                byId.put(id, member(id, node));
            }
        }
        boolean isWhole = snapshot.exact() && snapshot.unreadable().isEmpty();
        Members<T> members = new Members<>(byId, snapshot.zxid(), isWhole);
        seen = new Seen<>(snapshot, members);
        return members;
    }

    private Member<T> member(String id, Node node) {
        Stat stat = node.stat();
        return new Member<>(id, payload(node), stat.czxid(), stat.mzxid(), stat.ephemeralOwner());
    }

    private Optional<T> payload(Node node) {
        byte[] data = node.data();
        if (data == null) {
            return Optional.empty();
        }
        return UserCode.call(() -> Optional.of(codec.decode(data)))
                .exceptionally(
                        unreadable -> { // any program may have written it
                            LOG.debug("group-payload-unreadable member={}", node.path(), unreadable);
                            return Optional.empty();
                        })
                .join();
    }

    /** A view with its source. Immutable. */
    private record Seen<T>(TreeSnapshot snapshot, Members<T> members) {}

    /** The last view for a listener. Confined to the listener's executor. */
    private static final class Views<T> {
        private Members<T> last = new Members<>(new TreeMap<>(), 0, true);
        private boolean notified;

        void next(Members<T> now, Consumer<MembersChange<T>> listener) {
            if (now == last) {
                return;
            }
            MembersChange<T> change = MembersChange.between(last, now);
            if (!notified || !change.isEmpty() || now.exact() && !last.exact()) {
                notified = true;
                last = now;
                listener.accept(change);
            }
        }
    }

    /** Delays changes until the group is at rest. Confined to {@code calls}, except for closing. */
    private final class Settling {
        private final Duration quiet;
        private final Consumer<MembersChange<T>> listener;
        private final ListenerHandle calls = new ListenerHandle(client.runtime().callbackExecutor(), this::unsubscribe);
        private final Views<T> views = new Views<>();
        private final Subscription changes;

        private int round;
        private ClientRuntime.@Nullable Cancellable timer;

        Settling(Duration quiet, Consumer<MembersChange<T>> listener) {
            this.quiet = quiet;
            this.listener = listener;
            this.changes = tree.onChange(step -> calls.execute(() -> changed(step)));
        }

        private void changed(TreeChange step) {
            boolean isAtRest = step.changes().stream().allMatch(NodeChange.Changed.class::isInstance);
            if (!isAtRest || timer == null) {
                restart();
            }
        }

        private void restart() {
            int asked = ++round;
            if (timer != null) {
                timer.cancel();
            }
            timer = Timers.schedule(client.runtime(), quiet, calls, () -> {
                if (asked == round) {
                    timer = null;
                    views.next(members(), listener);
                }
            });
        }

        private void unsubscribe() {
            changes.close();
        }
    }
}
