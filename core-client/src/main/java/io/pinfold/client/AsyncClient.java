package io.pinfold.client;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.Op;
import io.pinfold.OpResult;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import io.pinfold.WatchMode;
import io.pinfold.WatcherType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous calls of a client. Thread-safe.
 *
 * <p>Calls are sent in the order in which they are made, without waiting for each other's replies, and complete in that
 * order while the connection lasts. Futures complete on the client's callback executor or, if they are already
 * complete, in the calling thread; never on an I/O thread, except those of a view for recipes whose executor runs its
 * tasks at once ({@link RecipeClient#async}). They fail with a {@link io.pinfold.PinfoldException},
 * unwrapped. Cancelling a future drops the call if it was not sent yet. It does not undo a call that was sent, except a
 * guarded creation: its caller would never learn the name of the znode.
 *
 * <p><b>Callbacks.</b> Completions and events of one client run one after another. A callback may wait for anything but another
 * future of the same client, which could not complete before the callback returns: {@code join()} and {@code get()} fail there at
 * once. Use {@code thenCompose}, or the blocking calls of {@link PinfoldClient}. A wait for several futures, such as
 * {@code CompletableFuture.allOf(calls).join()}, cannot be refused: it never ends, and the log says {@code callback-blocked}.
 *
 * <p><b>Lost connections.</b> Reads, and calls that were not sent yet, are repeated according to the client's
 * {@link RetryPolicy} until the client's operation timeout. Then they fail with
 * {@link io.pinfold.ConnectionLostException} or {@link io.pinfold.OperationTimeoutException}. A write whose reply was
 * lost fails with {@link io.pinfold.OutcomeUnknownException}, unless the client can find out the outcome (see
 * {@link CreateOptions#withGuard()}). No call moves silently to another session: calls that are pending when the
 * session expires fail with {@link io.pinfold.SessionExpiredException}.
 */
public interface AsyncClient {
    /**
     * Creates a znode.
     *
     * @param path the znode, without the counter for sequential modes
     * @param data the data, or {@code null} for none
     * @param options kind, access control, parents, guard
     * @return the created znode with its metadata; fails with NodeExists, NoNode (no parent), NoChildrenForEphemerals,
     *     InvalidAcl, NoAuth, QuotaExceeded, BadArguments
     */
    CompletableFuture<Created> create(String path, byte @Nullable [] data, CreateOptions options);

    /**
     * Creates a persistent znode.
     *
     * @param path the znode
     * @param data the data, or {@code null} for none
     * @return the created znode
     */
    default CompletableFuture<Created> create(String path, byte @Nullable [] data) {
        return create(path, data, CreateOptions.PERSISTENT);
    }

    /**
     * Deletes a znode without children.
     *
     * @param path the znode
     * @param version the expected version of the data, or −1 for any
     * @return completes when it is deleted; fails with NoNode, NotEmpty, BadVersion, NoAuth
     */
    CompletableFuture<Void> delete(String path, int version);

    /**
     * Deletes a znode without children, whatever its version.
     *
     * @param path the znode
     * @return completes when the znode is deleted
     */
    default CompletableFuture<Void> delete(String path) {
        return delete(path, -1);
    }

    /**
     * Deletes a znode and repeats the deletion in the background, through connection losses, until the znode is
     * deleted, the current session ends, or the client is closed.
     *
     * @param path the znode; its name must never be used again for another znode
     * @return completes when the znode is known to be deleted, or when the session ends; never fails
     */
    CompletableFuture<Void> deleteGuaranteed(String path);

    /**
     * Reads the metadata of a znode.
     *
     * @param path the znode
     * @param watcher called once, at the next creation, change or deletion; {@code null} for no watch
     * @return the metadata, or empty if there is no such znode
     */
    CompletableFuture<Optional<Stat>> exists(String path, @Nullable Watcher watcher);

    /**
     * Reads the metadata of a znode without setting a watch.
     *
     * @param path the znode
     * @return the metadata, or empty if there is no such znode
     */
    default CompletableFuture<Optional<Stat>> exists(String path) {
        return exists(path, null);
    }

    /**
     * Reads a znode.
     *
     * @param path the znode
     * @param watcher called once, at the next change or deletion; {@code null} for no watch; not set when the call
     *     fails
     * @return data and metadata; fails with NoNode, NoAuth
     */
    CompletableFuture<Node> get(String path, @Nullable Watcher watcher);

    /**
     * Reads a znode without setting a watch.
     *
     * @param path the znode
     * @return its data and metadata
     */
    default CompletableFuture<Node> get(String path) {
        return get(path, null);
    }

    /**
     * Sets the data of a znode.
     *
     * @param path the znode
     * @param data the data, or {@code null} for none
     * @param version the expected version, or −1 for any
     * @return the metadata after the change; fails with NoNode, BadVersion, NoAuth, QuotaExceeded
     */
    CompletableFuture<Stat> set(String path, byte @Nullable [] data, int version);

    /**
     * Replaces the data of a znode, whatever its version.
     *
     * @param path the znode
     * @param data the data, or {@code null} for none
     * @return the new metadata
     */
    default CompletableFuture<Stat> set(String path, byte @Nullable [] data) {
        return set(path, data, -1);
    }

    /**
     * Lists the children of a znode.
     *
     * @param path the znode
     * @param watcher called once, when a child is created or deleted or the znode is deleted; {@code null} for no
     *     watch; not set when the call fails
     * @return names in no particular order, and metadata; fails with NoNode, NoAuth
     */
    CompletableFuture<Children> children(String path, @Nullable Watcher watcher);

    /**
     * Lists the children of a znode without setting a watch.
     *
     * @param path the znode
     * @return the children, and the metadata of the znode
     */
    default CompletableFuture<Children> children(String path) {
        return children(path, null);
    }

    /**
     * Counts all descendants of a znode.
     *
     * @param path the znode
     * @return the number of its descendants; fails with NoNode, NoAuth, Unimplemented (servers before 3.6)
     */
    CompletableFuture<Integer> countDescendants(String path);

    /**
     * Lists this session's own ephemeral znodes.
     *
     * @param prefix only paths that start with this
     * @return paths in no particular order; fails with Unimplemented (servers before 3.6)
     */
    CompletableFuture<List<String>> ephemerals(String prefix);

    /**
     * Reads the access control list of a znode.
     *
     * @param path the znode
     * @return its entries; fails with NoNode, NoAuth
     */
    CompletableFuture<List<Acl>> getAcl(String path);

    /**
     * Sets the access control list of a znode.
     *
     * @param path the znode
     * @param acl its new entries
     * @param aclVersion the expected {@link Stat#aversion()}, or −1 for any
     * @return the metadata after the change; fails with NoNode, BadVersion, InvalidAcl, NoAuth
     */
    CompletableFuture<Stat> setAcl(String path, List<Acl> acl, int aclVersion);

    /**
     * Waits until the server has applied everything that was committed when the call reached the leader. Later reads
     * see all of that.
     *
     * @param path any path
     * @return completes when the server is up to date
     */
    CompletableFuture<Void> sync(String path);

    /**
     * Runs operations as one transaction.
     *
     * @param ops the operations, in order; each sees the effects of those before it
     * @return one result for each operation; fails with {@link io.pinfold.TransactionFailedException}, without any
     *     change, when one was refused
     */
    CompletableFuture<List<OpResult>> multi(List<Op> ops);

    /**
     * Runs operations as one transaction exactly once, and finds out after a lost reply whether it committed.
     *
     * <p>The transaction also creates an ephemeral marker znode in a directory reserved for markers, and the client
     * deletes it in the background afterwards: two more changes. If the reply is lost, the client looks for the marker;
     * if it is missing, the client sends the transaction again. The call fails with
     * {@link io.pinfold.OutcomeUnknownException} if the session ends, or the operation timeout passes, before the
     * client could look.
     *
     * @param ops the operations, in order; each sees the effects of those before it
     * @param markers the directory for the marker; created as a container, with its parents, if it is missing
     * @return one result for each operation, or empty if the transaction committed and its results are lost with the
     *     reply; fails as {@link #multi} does
     */
    CompletableFuture<Optional<List<OpResult>>> multiOnce(List<Op> ops, String markers);

    /**
     * Reads several znodes at one point in time.
     *
     * @param reads the reads
     * @return one result for each, failed ones included; fails with Unimplemented (servers before 3.6)
     */
    CompletableFuture<List<ReadResult>> multiRead(List<ReadOp> reads);

    /**
     * Reads the identities that the server gave this connection.
     *
     * @return the identities; fails with Unimplemented (servers before 3.7)
     */
    CompletableFuture<List<AuthId>> whoAmI();

    /**
     * Sets a persistent watch. The client sets it again after every reconnection and in every new session. Each time
     * the watcher gets a {@link io.pinfold.WatchEvent.Type#RESYNC} event, because changes in between may not have been
     * delivered.
     *
     * @param path the znode, which need not exist
     * @param mode this znode and its children's names, or everything below it
     * @param watcher called for every change until the subscription is closed
     * @return completes when the server has set the watch
     */
    CompletableFuture<Subscription> watch(String path, WatchMode mode, Watcher watcher);

    /**
     * Removes one-shot watches that this client set with {@code exists}, {@code get} or {@code children}, even if that
     * call has not been answered yet.
     *
     * @param path the znode
     * @param watcher the watcher to remove
     * @return completes when it will not be called any more; the client removes the server's watch in the background if
     *     no other watcher needs it
     */
    CompletableFuture<Void> removeWatcher(String path, Watcher watcher);

    /**
     * Asks the server whether it keeps a watch for this client, set by any of the client's watchers. {@code true} means
     * that the next matching change will be reported. The watch may have fired, with its event under way, when the
     * caller reads the answer.
     *
     * @param path the znode, which need not exist
     * @param type the kind of watch
     * @return whether there is such a watch on the connection that answers; fails with Unimplemented (servers before 3.5)
     */
    CompletableFuture<Boolean> isWatched(String path, WatcherType type);

    /**
     * Adds an identity to this and every later connection of the client. Later calls run with the identity.
     *
     * @param scheme the authentication scheme, for example {@code digest}
     * @param credentials the credentials that the scheme requires, for example {@code user:password}; never logged
     * @return completes when the server has accepted; fails with AuthFailed if it refused, and then all further calls
     *     of the client fail with AuthFailed as well
     */
    CompletableFuture<Void> addAuth(String scheme, byte[] credentials);
}
