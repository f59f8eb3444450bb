package io.pinfold.framework;

import static java.util.Objects.requireNonNull;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.NodeExistsException;
import io.pinfold.PinfoldException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import io.pinfold.internal.ClosedClient;
import io.pinfold.internal.Listeners;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ephemeral znode that exists while this object is open: it is created again when its session ends or another client
 * deletes it. For information about a process, such as its membership or address.
 *
 * <p><b>Guarantees.</b> The znode belongs to this client and contains the latest data. A znode of another client at the
 * same path is left alone, unless somebody replaces this one while an update or the deletion is on its way; a deletion
 * is on its way for a whole outage. The builder determines whether the first attempt waits for its deletion or is
 * refused; later attempts wait. If an earlier session of this client left a znode, this object waits until the server
 * deletes it. After a creation with a lost reply it finds its znode again.
 *
 * <p><b>Lost connections.</b> The znode stays while its session is alive, and is created again in the next session. It
 * is not a lock: a disconnected process cannot know how long other clients see its znode.
 *
 * <p>Thread-safe: callers read volatile fields; the rest is confined to {@code executor}.
 */
public final class OwnedNode implements AutoCloseable {
    private final RecipeClient client;
    private final SerialExecutor executor;
    private final Executor answers;
    private final String path;
    private final EphemeralNodeMaintainer maintainer;
    private final CompletableFuture<Stat> created = new CompletableFuture<>();
    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private volatile Presence presence = Presence.ABSENT;
    private volatile @Nullable Stat own;

    // Confined to the executor.
    private final List<Update> updates = new ArrayList<>();
    private final Listeners<Presence> listeners;

    private OwnedNode(Builder builder) {
        this.client = builder.client;
        this.path = builder.path;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.listeners = new Listeners<>(executor, client.runtime().callbackExecutor());
        this.answers = SerialExecutor.forEach(client.runtime().callbackExecutor());
        CreateOptions options =
                CreateOptions.of(CreateMode.EPHEMERAL).withAcl(builder.acl).withParents();
        this.maintainer = new EphemeralNodeMaintainer(
                client, executor, path, builder.data, options, builder.waits, new Outcome());
    }

    /**
     * {@return a builder for an owned znode}
     *
     * @param client the client whose sessions own it
     * @param path the znode; missing parents are created as containers
     * @throws io.pinfold.BadArgumentsException if the path is invalid
     */
    public static Builder builder(RecipeClient client, String path) {
        return new Builder(client, path);
    }

    /** {@return the path of the znode} */
    public String path() {
        return path;
    }

    /** {@return whether the znode exists; does not block} */
    public Presence presence() {
        if (maintainer.isClosing()) {
            return Presence.CLOSED; // the deletion is under way, though the executor may not have processed the close
        }
        Stat stat = own;
        Presence known = presence;
        if (known == Presence.PRESENT && stat != null) {
            Session session = client.session();
            boolean over = session.id() != stat.ephemeralOwner() || session.state() == SessionState.EXPIRED;
            return over ? Presence.ABSENT : known;
        }
        return known;
    }

    /** {@return the latest metadata that this client knows, while the znode exists; does not block} */
    public Optional<Stat> stat() {
        return presence() == Presence.PRESENT ? Optional.ofNullable(own) : Optional.empty();
    }

    /**
     * {@return a future that completes when the znode exists for the first time, on the client's callback executor,
     * without a time limit. Fails with {@link NodeExistsException} if another client's znode exists and the builder was
     * not told to wait. Also fails with the reason for which the server refuses the creation, for example NoAuth, and
     * when the client is closed. A failure closes this object}
     */
    public CompletableFuture<Stat> created() {
        return created.copy();
    }

    /**
     * Sets the data of the znode, now or as soon as it exists. If several updates are under way, the last one wins.
     *
     * @param bytes the data; must not be changed afterwards
     * @return completes when the znode contains this data or later data. Fails if the server refuses the data, for
     *     example because it is too long; the znode then keeps the previous data. Also fails when this object or the
     *     client is closed
     */
    public CompletableFuture<Void> update(byte @Nullable [] bytes) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        executor.execute(() -> {
            if (maintainer.isClosed()) {
                answers.execute(() -> done.completeExceptionally(ClosedClient.failure(
                        client.session(), path, "Cannot update " + path + ": this OwnedNode or the client is closed")));
            } else {
                updates.add(new Update(bytes, done));
                maintainer.update(bytes);
            }
        });
        return done;
    }

    /**
     * Adds a listener that gets the present {@link #presence()} and every change. Calls run in order and one at a time,
     * on the client's callback executor.
     *
     * @param listener called with each value
     * @return removes the listener when closed
     */
    public Subscription onPresence(Consumer<Presence> listener) {
        requireNonNull(listener, "listener");
        return listeners.add(listener, () -> Optional.of(presence));
    }

    /**
     * Deletes the znode. Does not block: the deletion is sent before this method returns, so later requests of the same
     * thread follow it. The client repeats it in the background, through lost connections. Closing twice does nothing
     * more.
     */
    @Override
    public void close() {
        maintainer.close();
    }

    /**
     * Deletes the znode.
     *
     * @return completes when the znode is known to be deleted, or its session has ended; never fails
     */
    public CompletableFuture<Void> closeAsync() {
        close();
        return gone.copy();
    }

    @Override
    public String toString() {
        return "OwnedNode[" + path + ", " + presence() + ']';
    }

    /** An update of the data that is under way. */
    private record Update(byte @Nullable [] data, CompletableFuture<Void> done) {}

    /** Receives the results of the maintainer. Confined to the executor. */
    final class Outcome {
        void there(Stat stat) {
            own = stat;
            become(Presence.PRESENT);
            answers.execute(() -> created.complete(stat));
        }

        void absent() {
            own = null;
            become(Presence.ABSENT);
        }

        void occupied() {
            own = null;
            become(Presence.OCCUPIED);
        }

        /** The znode contains the latest data. */
        void written() {
            List<Update> done = List.copyOf(updates);
            updates.clear();
            done.forEach(update -> answers.execute(() -> update.done.complete(null)));
        }

        /** The server accepts the znode, but refuses the data of an update. */
        void refused(byte @Nullable [] data, PinfoldException cause) {
            List<Update> refused =
                    updates.stream().filter(update -> update.data == data).toList();
            updates.removeAll(refused);
            refused.forEach(update -> answers.execute(() -> update.done.completeExceptionally(cause)));
        }

        /** No further attempts follow. */
        void ended(PinfoldException cause) {
            become(Presence.CLOSED);
            List<Update> open = List.copyOf(updates);
            answers.execute(() -> created.completeExceptionally(cause));
            open.forEach(update -> answers.execute(() -> update.done.completeExceptionally(cause)));
        }

        /** No znode of ours is left. */
        void gone() {
            answers.execute(() -> gone.complete(null));
        }

        private void become(Presence now) {
            if (presence != now && presence != Presence.CLOSED) {
                presence = now;
                listeners.publish(now);
            }
        }
    }

    /** The options of an owned znode. Not thread-safe. */
    public static final class Builder {
        private final RecipeClient client;
        private final String path;
        private byte @Nullable [] data;
        private List<Acl> acl = Acl.OPEN;
        private boolean waits;

        private Builder(RecipeClient client, String path) {
            this.client = requireNonNull(client, () -> "The client for " + path + " is null");
            this.path = ZnodePath.check(path);
        }

        /**
         * Sets the data with which the znode is created.
         *
         * @param bytes the data of the znode; none by default; must not be changed afterwards
         * @return this builder
         */
        public Builder data(byte @Nullable [] bytes) {
            this.data = bytes;
            return this;
        }

        /**
         * Sets who may access the znode.
         *
         * @param entries the access control list of the znode; by default, that of the client
         * @return this builder
         */
        public Builder acl(List<Acl> entries) {
            this.acl = List.copyOf(requireNonNull(entries, "entries"));
            return this;
        }

        /**
         * {@return this builder, for a znode whose first attempt also waits while another client's znode exists} Without
         * this option, that attempt fails with {@code NodeExistsException}.
         */
        public Builder waitWhileOccupied() {
            this.waits = true;
            return this;
        }

        /** {@return the owned znode, whose creation is under way} */
        public OwnedNode build() {
            OwnedNode node = new OwnedNode(this);
            node.executor.execute(node.maintainer::begin);
            return node;
        }
    }
}
