package io.pinfold.client;

import io.pinfold.Acl;
import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.NodeExistsException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.SessionExpiredException;
import io.pinfold.UnimplementedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.session.Call.Loss;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A creation that needs several requests, because of missing parents, a guard, or both.
 *
 * <p><b>Parents.</b> The client sends the creation alone first, because usually the parents exist. If they do not, it
 * sends the creations of all parents and the creation again. The server may delete an empty container in between; then
 * the client repeats this.
 *
 * <p><b>Guard.</b> The name begins with a GUID, so it shows whether a creation with a lost reply took place. A znode found with our
 * session's id is ours; a missing one is created again. If the deadline passes first, the call fails, and the client deletes the znode in
 * the background: the caller never learns its name.
 *
 * <p>Confined to the client's loop; completes on the executor of its {@link AsyncCalls}.
 */
final class CompoundCreate extends CompoundCall<Created> {
    private static final int MAX_PARENT_ROUNDS = 20;
    private static final int MAX_REFUSED_ROUNDS = 3;
    /** Each parent is sent with its whole path, so their total length grows with the square of the depth. */
    private static final int MAX_PARENT_MEGABYTES = 64;

    private final Chroot chroot;
    /** With the guard, if there is one. */
    private final String path;

    private final CreateOptions options;
    private final Request creation;
    /** By the server's path; empty if all parents get the requested list. */
    private final Map<String, List<Acl>> parentAcls = new HashMap<>();

    private int parentRounds;

    private @Nullable PinfoldException parentRefusal;

    CompoundCreate(AsyncCalls calls, String path, byte @Nullable [] data, CreateOptions options) {
        super(calls);
        this.chroot = calls.chroot();
        this.options = options;
        List<Acl> acl = core.rules().aclOf(path, options.acl());
        if (options.parents() && core.settings().acl() != AclProvider.OPEN && !isTooDeep(path)) {
            forEachParent(
                    chroot.toServer(path),
                    parent -> parentAcls.put(parent, core.rules().aclOf(chroot.toUser(parent), options.acl())));
        }
        this.path = options.guarded()
                ? ZnodePath.child(ZnodePath.parent(path), "_c_" + core.runtime().newGuid() + '-' + ZnodePath.name(path))
                : path;
        this.creation =
                options.parents() && options.mode() == CreateMode.CONTAINER && isChroot(chroot.toServer(this.path))
                        ? calls.creation(this.path, data, acl, CreateOptions.PERSISTENT)
                        : calls.creation(this.path, data, acl, options);
    }

    @Override
    PendingCall<Created> attempt() {
        return change(path, creation, calls::readCreated, this::attempted);
    }

    private void attempted(@Nullable Created created, @Nullable PinfoldException failure, @Nullable Loss loss) {

        if (failure == null) {
            succeed(created);
        } else if (failure instanceof NoNodeException && options.parents()) {
            parentIsMissing(failure);
        } else if (!options.guarded() || !(failure instanceof OutcomeUnknownException)) {
            fail(failure);
        } else if (loss == Loss.CONNECTION) {
            lookUp(path, options.mode(), this::lookedUp);
        } else {
            giveUp(loss, failure);
        }
    }

    // ---- parents -------------------------------------------------------------------------------------------------

    private void parentIsMissing(PinfoldException failure) {
        if (parentRounds >= (parentRefusal == null ? MAX_PARENT_ROUNDS : MAX_REFUSED_ROUNDS)) {
            fail(parentRefusal == null ? failure : parentRefusal);
            return;
        }
        if (isTooDeep(path)) {
            fail(new BadArgumentsException(
                    path,
                    "The path is too deep for its parents to be created: together, their paths exceed the limit of "
                            + MAX_PARENT_MEGABYTES + " MB. Use fewer levels"));
            return;
        }
        parentRounds++;
        CreateMode mode = parentMode();
        forEachParent(
                chroot.toServer(path), parent -> createParent(parent, isChroot(parent) ? CreateMode.PERSISTENT : mode));
        send(attempt());
    }

    private static boolean isTooDeep(String target) {
        long chars = 0;
        for (int slash = target.indexOf('/', 1); slash > 0; slash = target.indexOf('/', slash + 1)) {
            chars += slash;
        }
        return chars > MAX_PARENT_MEGABYTES << 20;
    }

    /** The chroot must not be a container: the server would delete it, with its ACL, when the application is idle. */
    private boolean isChroot(String serverPath) {
        return serverPath.equals(core.chroot().prefix());
    }

    private static void forEachParent(String target, Consumer<String> action) {
        for (int slash = target.indexOf('/', 1); slash > 0; slash = target.indexOf('/', slash + 1)) {
            action.accept(target.substring(0, slash));
        }
    }

    private void createParent(String parent, CreateMode mode) {
        Request request =
                RequestCodec.create(parent, new byte[0], parentAcls.getOrDefault(parent, options.acl()), mode, -1);
        PendingCall<Boolean> create =
                request(chroot.toUser(parent), request, body -> true).repeatable(); // another client may create it
        create.whenComplete((created, failure) -> {
            // A server that does not support containers closes the connection; the creation itself handles that.
            if (failure != null && !(failure instanceof UnimplementedException) && isRefusal(create, failure)) {
                parentRefusal = BlockingCalls.failure(failure);
            }
        });
        send(create);
    }

    /** A refused parent may exist nevertheless: servers check permissions first. */
    private static boolean isRefusal(PendingCall<?> create, Throwable failure) {
        return create.loss() == null
                && !(failure instanceof NodeExistsException)
                && !(failure instanceof NoNodeException);
    }

    // ---- guard ---------------------------------------------------------------------------------------------------

    private void lookedUp(@Nullable Created found, @Nullable PinfoldException failure, @Nullable Loss loss) {
        if (failure != null) {
            giveUp(loss, failure);
        } else if (found == null) {

            send(attempt());
        } else {
            succeed(found);
        }
    }

    /** The outcome cannot be found out in time. */
    private void giveUp(@Nullable Loss loss, PinfoldException why) {
        boolean ephemeral = options.mode().isEphemeral();
        if (loss == Loss.SESSION) {
            fail(
                    ephemeral
                            ? new SessionExpiredException(
                                    path, "The session expired, and its ephemeral znodes are gone")
                            : unknown());
        } else if (loss == Loss.CLOSED || loss == Loss.AUTH) {
            fail(ephemeral ? why : unknown());
        } else if (why instanceof BadArgumentsException) { // the list of the parent's children is too long to read
            fail(new OutcomeUnknownException(
                    path,
                    "The creation of " + path
                            + " was sent, its answer was lost, and the client cannot look for the znode: "
                            + why.getMessage()));
        } else {
            cleanUp();
            fail(new OperationTimeoutException(
                    path,
                    "The client could not find out in time whether " + path
                            + " was created; if it was, the client deletes it in the background"));
        }
    }

    private OutcomeUnknownException unknown() {
        return new OutcomeUnknownException(
                path, "The creation of " + path + " was sent, and its answer was lost: it may exist");
    }

    /** Continues until the znode is known to be deleted, or the session ends. */
    private void cleanUp() {
        continueInBackground();
        lookUp(path, options.mode(), (found, failure, loss) -> {
            if (found != null) {
                discard(found.path());
            } else if (failure != null && (loss == null || loss == Loss.CONNECTION)) {
                core.environment().schedule(GuaranteedDelete.REFUSED_PAUSE_NANOS, () -> core.submit(this::cleanUp));
            }
        });
    }

    private void succeed(Created created) {
        calls.completions().execute(() -> {
            if (!done.complete(created) && options.guarded()) {
                discard(created.path()); // the caller cancelled and will never know the name
            }
        });
    }
}
