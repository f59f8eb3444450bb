package io.pinfold.client;

import static java.util.Objects.requireNonNull;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import io.pinfold.WatchEvent;
import io.pinfold.WatchMode;
import io.pinfold.WatcherType;
import io.pinfold.ZnodePath;
import io.pinfold.client.net.ConnectString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Pinfold or Apache ZooKeeper ensemble. It has one session at a time, keeps it alive through lost
 * connections, and opens a new one when it expires. Thread-safe; one instance is enough for a process.
 *
 * <pre>{@code
 * try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
 *     client.create("/greeting", "hello".getBytes(UTF_8));
 *     Node node = client.get("/greeting");
 *     client.set("/greeting", "hello again".getBytes(UTF_8), node.version());
 * }
 * }</pre>
 *
 * <p><b>Blocking calls.</b> The methods of this class wait for the server's answer, at most for the client's operation
 * timeout. That is the deadline of a call, including all retries and reconnections. They fail with a
 * {@link io.pinfold.PinfoldException}; each type states what is known about the call's effect. {@link AsyncClient}
 * describes what is repeated after a lost connection. They do not throw {@link InterruptedException}: an interrupted
 * call restores the thread's flag and fails with {@link io.pinfold.OperationTimeoutException} if it only reads, with
 * {@link io.pinfold.OutcomeUnknownException} if it may have changed something. If the thread was interrupted before the
 * call, nothing is sent, and the exception is an {@link io.pinfold.OperationTimeoutException}.
 *
 * <p><b>Order.</b> Calls of one thread reach the server in the order in which they are made, blocking or not. Events and
 * the completions of {@link #async()} run on the callback executor, one at a time and in the order in which the server
 * sent them; a blocking call returns without waiting for the callbacks of earlier events.
 *
 * <p><b>Paths</b> are relative to the chroot at the end of the connect string, if there is one. This includes the paths
 * in results, events and errors. {@code /zookeeper} is always the server's own.
 */
public final class PinfoldClient implements RecipeClient, AutoCloseable {
    private final ClientCore core;
    private final Chroot chroot;
    private final boolean isView;
    private final AsyncCalls blocking;
    private final AsyncCalls async;
    private final DefaultClientRuntime runtime;

    PinfoldClient(ClientCore core) {
        this(core, core.chroot(), core.runtime(), false);
    }

    private PinfoldClient(ClientCore core, Chroot chroot, DefaultClientRuntime runtime, boolean isView) {
        this.core = core;
        this.chroot = chroot;
        this.isView = isView;
        this.blocking = new AsyncCalls(core, chroot, CallbackExecutor.DIRECT, core.callbackExecutor());
        this.async = new AsyncCalls(core, chroot, core.callbackExecutor(), core.callbackExecutor());
        this.runtime = runtime;
    }

    /**
     * {@return a client with default settings}
     *
     * <p>Does not wait for a server; the first call does. Each client tries the servers in its own random order, and pauses
     * between rounds. If a host name has several addresses, it tries one after the other.
     *
     * <p>One address may stand for several servers, as that of a load balancer or a Kubernetes Service does. While a
     * TCP connection is unanswered, the client therefore opens another one each second, up to five in all, and keeps
     * the first that is answered.
     *
     * <p>If an {@code Error}, such as a linkage error, prevents the first connection of any client, that client stops.
     * Its calls then throw {@code ClientClosedException} with that cause.
     *
     * @param connectString {@code host:port,host2:port,[::1]:2181/chroot}; the port defaults to 2181, the chroot to none
     * @throws io.pinfold.BadArgumentsException if the connect string is malformed
     */
    public static PinfoldClient connect(String connectString) {
        return builder(connectString).build();
    }

    /**
     * {@return a builder for a client with other settings}
     *
     * @param connectString as for {@link #connect(String)}
     * @throws io.pinfold.BadArgumentsException if the connect string is malformed
     */
    public static ClientBuilder builder(String connectString) {
        return new ClientBuilder(ConnectString.parse(connectString));
    }

    /**
     * Waits until a session is attached to a server.
     *
     * @param timeout how long to wait at most
     * @throws io.pinfold.ConnectionLostException if no session was attached in that time, or the thread was interrupted
     *     (its flag is set then)
     * @throws io.pinfold.ClientClosedException if the client is closed
     * @throws io.pinfold.AuthFailedException if the server refused the credentials
     */
    public void awaitConnected(Duration timeout) {
        core.awaitConnected(timeout);
    }

    /**
     * {@return the created znode, which is persistent and has the client's default access control list}
     *
     * @param path the znode
     * @param data the data, or {@code null} for none
     */
    public Created create(String path, byte @Nullable [] data) {
        return create(path, data, CreateOptions.PERSISTENT);
    }

    /**
     * {@return the created znode, which has the client's default access control list}
     *
     * @param path the znode, without the counter for sequential modes
     * @param data the data, or {@code null} for none
     * @param mode the kind of znode, not one with TTL
     */
    public Created create(String path, byte @Nullable [] data, CreateMode mode) {
        return create(path, data, CreateOptions.of(mode));
    }

    /**
     * {@return the created znode}
     *
     * @param path the znode, without the counter for sequential modes
     * @param data the data, or {@code null} for none
     * @param options kind, access control, parents, guard
     * @throws io.pinfold.NodeExistsException if there is such a znode
     * @throws io.pinfold.NoNodeException if there is no parent
     */
    public Created create(String path, byte @Nullable [] data, CreateOptions options) {
        return BlockingCalls.call(() -> blocking.create(path, data, options), path, !options.guarded());
    }

    /**
     * {@return the znode's data and metadata}
     *
     * @param path the znode
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public Node get(String path) {
        return get(path, null);
    }

    /**
     * {@return the znode's data and metadata}
     *
     * @param path the znode
     * @param watcher called once, at the next change or deletion; not set when the call fails
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public Node get(String path, @Nullable Watcher watcher) {
        return BlockingCalls.call(() -> blocking.get(path, watcher), path, false);
    }

    /**
     * {@return the znode's metadata, or empty if there is no such znode}
     *
     * @param path the znode
     */
    public Optional<Stat> exists(String path) {
        return exists(path, null);
    }

    /**
     * {@return the znode's metadata, or empty if there is no such znode}
     *
     * @param path the znode
     * @param watcher called once, at the next creation, change or deletion
     */
    public Optional<Stat> exists(String path, @Nullable Watcher watcher) {
        return BlockingCalls.call(() -> blocking.exists(path, watcher), path, false);
    }

    /**
     * {@return the metadata after setting the data, whatever the version was}
     *
     * @param path the znode
     * @param data the data, or {@code null} for none
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public Stat set(String path, byte @Nullable [] data) {
        return set(path, data, -1);
    }

    /**
     * {@return the metadata after setting the data}
     *
     * @param path the znode
     * @param data the data, or {@code null} for none
     * @param version the expected version, or −1 for any
     * @throws io.pinfold.NoNodeException if there is no such znode
     * @throws io.pinfold.BadVersionException if it has another version
     */
    public Stat set(String path, byte @Nullable [] data, int version) {
        return BlockingCalls.call(() -> blocking.set(path, data, version), path, true);
    }

    /**
     * Deletes a znode without children, whatever its version.
     *
     * @param path the znode
     * @throws io.pinfold.NoNodeException if there is no such znode
     * @throws io.pinfold.NotEmptyException if it has children
     */
    public void delete(String path) {
        delete(path, -1);
    }

    /**
     * Deletes a znode without children.
     *
     * @param path the znode
     * @param version the expected version, or −1 for any
     * @throws io.pinfold.NoNodeException if there is no such znode
     * @throws io.pinfold.NotEmptyException if it has children
     * @throws io.pinfold.BadVersionException if it has another version
     */
    public void delete(String path, int version) {
        BlockingCalls.call(() -> blocking.delete(path, version), path, true);
    }

    /**
     * Deletes a znode and all its descendants, including the ephemeral znodes of other sessions.
     *
     * <p>Not atomic: after an exception, a part may be deleted. The operation timeout applies to each request. Lost replies and
     * concurrent changes are handled. If another client creates the znode again afterwards, the new one stays.
     *
     * <p>On ZooKeeper, the call fails if the names of one parent's children exceed the client's {@code maxReplyBytes}.
     *
     * @param path the znode
     * @throws io.pinfold.NoNodeException if there is no such znode
     * @throws io.pinfold.NotEmptyException if other clients keep creating descendants
     * @throws io.pinfold.OutcomeUnknownException if another client created the tree again while requests were in flight,
     *     so that a part of the new tree may be deleted; or if the call ends halfway because no server answers
     * @throws BadArgumentsException for {@code /} and {@code /zookeeper}
     */
    public void deleteRecursively(String path) {
        new RecursiveDelete(blocking).delete(path);
    }

    /**
     * {@return the names of the children, in no particular order}
     *
     * @param path the parent
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public List<String> children(String path) {
        return children(path, null);
    }

    /**
     * {@return the names of the children, in no particular order}
     *
     * @param path the parent
     * @param watcher called once, when a child is created or deleted or the parent is deleted; not set when the call
     *     fails
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public List<String> children(String path, @Nullable Watcher watcher) {
        return childrenWithStat(path, watcher).names();
    }

    /**
     * {@return the names of the children, and the parent's metadata}
     *
     * @param path the parent
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public Children childrenWithStat(String path) {
        return childrenWithStat(path, null);
    }

    /**
     * {@return the names of the children, and the parent's metadata}
     *
     * @param path the parent
     * @param watcher called once, when a child is created or deleted or the parent is deleted; not set when the call
     *     fails
     * @throws io.pinfold.NoNodeException if there is no such znode
     */
    public Children childrenWithStat(String path, @Nullable Watcher watcher) {
        return BlockingCalls.call(() -> blocking.children(path, watcher), path, false);
    }

    /**
     * {@return the number of the znode's descendants}
     *
     * @param path the znode
     * @throws io.pinfold.UnimplementedException by servers before 3.6
     */
    public int countDescendants(String path) {
        return BlockingCalls.call(() -> blocking.countDescendants(path), path, false);
    }

    /**
     * {@return this session's own ephemeral znodes, in no particular order}
     *
     * @param prefix only paths that start with this
     * @throws io.pinfold.UnimplementedException by servers before 3.6
     */
    public List<String> ephemerals(String prefix) {
        return BlockingCalls.call(() -> blocking.ephemerals(prefix), prefix, false);
    }

    /**
     * {@return the znode's access control list}
     *
     * @param path the znode
     */
    public List<Acl> getAcl(String path) {
        return BlockingCalls.call(() -> blocking.getAcl(path), path, false);
    }

    /**
     * {@return the metadata after setting the access control list, whatever its version was}
     *
     * @param path the znode
     * @param acl the new entries
     */
    public Stat setAcl(String path, List<Acl> acl) {
        return setAcl(path, acl, -1);
    }

    /**
     * {@return the metadata after setting the access control list}
     *
     * @param path the znode
     * @param acl the new entries
     * @param aclVersion the expected {@link Stat#aversion()}, or −1 for any
     */
    public Stat setAcl(String path, List<Acl> acl, int aclVersion) {
        return BlockingCalls.call(() -> blocking.setAcl(path, acl, aclVersion), path, true);
    }

    /**
     * Waits until the server has applied everything that was committed when the call reached the leader. Later reads
     * see all of that.
     *
     * @param path any path
     */
    public void sync(String path) {
        BlockingCalls.call(() -> blocking.sync(path), path, false);
    }

    /**
     * Changes the members of the ensemble, and waits up to ten minutes while new members copy the data. ZooKeeper's
     * documentation explains the format of the servers, such as {@code server.4=four.example:2888:3888;2181}.
     *
     * @param joining servers to add, separated by commas, or {@code null}
     * @param leaving numbers of servers to remove, separated by commas, or {@code null}
     * @param members all servers, instead of the other two, or {@code null}
     * @param version the expected version of the members, or −1 for any
     * @return the znode with the new members
     * @throws io.pinfold.BadVersionException if the members have another version
     */
    public Node reconfigure(
            @Nullable String joining, @Nullable String leaving, @Nullable String members, long version) {
        return BlockingCalls.call(() -> blocking.reconfigure(joining, leaving, members, version), null, true);
    }

    /**
     * {@return one result for each operation of a transaction}
     *
     * @param ops the operations, in order; all of them take effect, or none
     * @throws io.pinfold.TransactionFailedException if one was refused; nothing is changed then
     */
    public List<OpResult> multi(Op... ops) {
        requireNonNull(ops, "ops");
        return multi(List.of(ops));
    }

    /**
     * {@return one result for each operation of a transaction}
     *
     * @param ops the operations, in order; all of them take effect, or none
     * @throws io.pinfold.TransactionFailedException if one was refused; nothing is changed then
     */
    public List<OpResult> multi(List<Op> ops) {
        return BlockingCalls.call(() -> blocking.multi(ops), null, true);
    }

    /**
     * {@return one result for each operation of a transaction that runs exactly once, or empty if it committed and its
     * results were lost with the reply; see {@link AsyncClient#multiOnce}}
     *
     * @param ops the operations, in order; all of them take effect, or none
     * @param markers the directory for the marker znode, reserved for markers
     * @throws io.pinfold.TransactionFailedException if one was refused; nothing is changed then
     */
    public Optional<List<OpResult>> multiOnce(List<Op> ops, String markers) {
        return BlockingCalls.call(() -> blocking.multiOnce(ops, markers), null, true);
    }

    /**
     * {@return one result for each read, failed ones included; all from one point in time}
     *
     * @param reads the reads
     * @throws io.pinfold.UnimplementedException by servers before 3.6
     */
    public List<ReadResult> multiRead(List<ReadOp> reads) {
        return BlockingCalls.call(() -> blocking.multiRead(reads), null, false);
    }

    /**
     * {@return the identities that the server gave this connection}
     *
     * @throws io.pinfold.UnimplementedException by servers before 3.7
     */
    public List<AuthId> whoAmI() {
        return BlockingCalls.call(() -> blocking.whoAmI(), null, false);
    }

    /**
     * {@return a persistent watch; see {@link AsyncClient#watch}}
     *
     * @param path the znode, which need not exist
     * @param mode this znode and its children's names, or everything below it
     * @param watcher called for every change until the subscription is closed
     */
    public Subscription watch(String path, WatchMode mode, Watcher watcher) {
        return BlockingCalls.call(() -> blocking.watch(path, mode, watcher), path, false);
    }

    /**
     * {@return the changes of a znode; each subscriber gets those after its subscription, as fast as it requests them}
     *
     * <p>Each subscriber has its own persistent watch, as {@link #watch} sets it, until it cancels; an event under way
     * may still be delivered then. It is called on the client's callback executor, one event at a time and in order,
     * and delays no other subscriber. If more than 256 events wait for its requests, a single
     * {@link io.pinfold.WatchEvent.Type#RESYNC} replaces them. The stream survives lost connections and sessions. It
     * completes when the client is closed, and fails with the {@link io.pinfold.PinfoldException} for which the watch
     * could not be set. A subscriber that throws is not called again.
     *
     * @param path the znode, which need not exist
     * @param mode this znode and its children's names, or everything below it
     */
    public Flow.Publisher<WatchEvent> changes(String path, WatchMode mode) {
        return new ClientPublishers(core, chroot).changes(path, requireNonNull(mode, "mode"));
    }

    /**
     * Removes one-shot watches that this client set with {@code exists}, {@code get} or {@code children}. Afterwards
     * the watcher is not called again, except for an event whose delivery is under way.
     *
     * @param path the znode
     * @param watcher the watcher to remove
     */
    public void removeWatcher(String path, Watcher watcher) {
        try {
            Blocking.getUninterruptibly(blocking.removeWatcher(path, watcher)); // waits for no server
        } catch (ExecutionException e) {
            throw BlockingCalls.failure(e.getCause());
        }
    }

    /**
     * {@return whether the server keeps such a watch for this client; see {@link AsyncClient#isWatched}}
     *
     * @param path the znode, which need not exist
     * @param type the kind of watch
     * @throws io.pinfold.UnimplementedException by servers before 3.5
     */
    public boolean isWatched(String path, WatcherType type) {
        return BlockingCalls.call(() -> blocking.isWatched(path, type), path, false);
    }

    /**
     * Adds an identity to this and every later connection of the client.
     *
     * @param scheme the authentication scheme, for example {@code digest}
     * @param credentials the credentials that the scheme requires, for example {@code user:password}; never logged
     * @throws io.pinfold.AuthFailedException if the server refused; all further calls of the client fail as well then
     */
    public void addAuth(String scheme, byte[] credentials) {
        BlockingCalls.call(() -> blocking.addAuth(scheme, credentials), null, false);
    }

    /** {@return the asynchronous calls; callbacks run on this client's callback executor, in order} */
    public AsyncClient async() {
        return async;
    }

    /**
     * {@return the asynchronous calls, with callbacks on another executor}
     *
     * <p>For callers with their own ordered executor, such as recipes. The view submits its completions, and the events
     * of watches that were set through it, in the order in which the server sent them. They do not wait for callbacks
     * of other callers.
     *
     * @param ordered runs one task at a time, in order. If it runs tasks in the thread that submits them, they must be
     *     short, must never block, and must not run users' code
     */
    @Override
    public AsyncClient async(Executor ordered) {
        requireNonNull(ordered, "ordered");
        CallbackExecutor callbacks =
                new OrderedCallbacks(ordered, core.runtime().callbackExecutor());
        return new AsyncCalls(core, chroot, callbacks, callbacks);
    }

    /**
     * {@return the asynchronous calls, bound to a session: each of them runs in this session or fails}
     *
     * <p>For callers that must stop when their session ends, because its locks and ephemeral znodes are lost. Without
     * this, such a caller could create ephemeral znodes in a later session. A call that is made, or could first be
     * sent, after the end of the session fails with {@link io.pinfold.SessionExpiredException}, without effect. A call
     * that was sent before fails as usual, with what is known of its effect. Callbacks run as those of
     * {@link #async()}.
     *
     * @param session a session of this client. Before the first connection, {@link #session()} has the id 0: calls that are made until then run in the first session, and later ones fail
     * @throws BadArgumentsException if the session was not opened by this library
     */
    public AsyncClient bound(Session session) {
        return callsIn(session, core.callbackExecutor());
    }

    @Override
    public AsyncClient bound(Session session, Executor ordered) {
        return callsIn(session, new OrderedCallbacks(ordered, core.runtime().callbackExecutor()));
    }

    private AsyncClient callsIn(Session session, CallbackExecutor callbacks) {
        requireNonNull(session, "session");
        if (!(session instanceof LiveSession owner)) {
            throw new BadArgumentsException(null, "Expected a session of this client, not " + session);
        }
        return new AsyncCalls(core, chroot, owner, callbacks, callbacks);
    }

    /**
     * {@return a view of this client in which all paths, also those in results, events and errors, are relative to a
     * znode}
     *
     * <p>The view uses the same session, threads and connection; closing it does nothing. As with a chroot, the znode
     * must exist before children are created directly below it, except by creations with parents, as recipes use them.
     *
     * @param path the znode
     * @throws BadArgumentsException if the path is not valid
     */
    public PinfoldClient namespace(String path) {
        String problem = ZnodePath.problem(path);
        if (problem != null) {
            throw new BadArgumentsException(path, "The namespace \"" + path + "\" " + problem);
        }
        return new PinfoldClient(core, chroot.below(path), runtime.below(path), true);
    }

    /**
     * {@return the current session. If it has ended and no new one is open yet: the last one. Before the first one is
     * open: an object with the id 0 in state {@code SUSPENDED}}
     */
    @Override
    public Session session() {
        return core.currentSession();
    }

    /** {@return the state of the current session} */
    public SessionState sessionState() {
        return core.currentSession().state();
    }

    /**
     * {@return a handle that removes the listener}
     *
     * @param listener called for every later change of state, on the callback executor
     */
    public Subscription addSessionListener(SessionListener listener) {
        requireNonNull(listener, "listener");
        return core.addSessionListener(listener, core.callbackExecutor());
    }

    /**
     * {@return a handle that removes the listener}
     *
     * @param listener called for every later change of state
     * @param ordered runs the listener; as for {@link #async(Executor)}
     */
    @Override
    public Subscription addSessionListener(SessionListener listener, Executor ordered) {
        requireNonNull(listener, "listener");
        requireNonNull(ordered, "ordered");
        return core.addSessionListener(
                listener, new OrderedCallbacks(ordered, core.runtime().callbackExecutor()));
    }

    /**
     * {@return the present state of the session and all later ones; each subscriber gets them as fast as it requests
     * them}
     *
     * <p>Subscribers are called on the client's callback executor, in order. If more than 256 states wait for a
     * subscriber, the oldest are dropped. The stream completes after {@code CLOSED}.
     */
    public Flow.Publisher<SessionChange> sessionStates() {
        return new ClientPublishers(core, chroot).sessionStates();
    }

    /** {@return this client's clock and threads, for recipes} */
    @Override
    public ClientRuntime runtime() {
        return runtime;
    }

    /**
     * Ends the session, so that the server deletes its ephemeral znodes at once.
     *
     * <p>First waits for the code that recipes run under leases, such as jobs, queue handlers and leaders. Code that ends
     * by itself gets up to 10 seconds with a working client, and leaders and owners of partitions get the rest of that
     * time to stop. Then all leases count as lost and calls fail, but other
     * processes get the leases only when the remaining code has returned, or 15 seconds after this call. An interrupt
     * does not end this wait. Code that closes its own client does not wait for itself.
     *
     * <p>Then waits for the server's answer, at most
     * two seconds or the session timeout if that is shorter. Calls that were not sent yet fail with
     * {@link io.pinfold.ClientClosedException}; calls under way complete if their answers arrive in that time. Closing
     * twice does nothing more.
     */
    @Override
    public void close() {
        if (!isView) {
            core.close();
        }
    }
}
