package io.pinfold.server.tree;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.wire.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks one operation, in the order that decides which error a client sees. An accepted operation changes the {@link
 * PendingTree} at once; a refused one changes nothing. Confined to one {@link TxnPreparer}.
 */
final class WriteRules {
    /** What the transaction that ends a session takes besides the paths. */
    private static final int CLOSE_SESSION_BYTES = 64;

    private static final List<String> UNDELETABLE =
            List.of(ZnodePath.ROOT, DataTree.SYSTEM, DataTree.SYSTEM_QUOTA, DataTree.SYSTEM_CONFIG);

    private final PendingTree pending;
    private final TxnPreparerOptions options;
    private ErrorCode refusal = ErrorCode.OK;
    private @Nullable Limit limit;
    private boolean diskSpaceLow;

    WriteRules(PendingTree pending, TxnPreparerOptions options) {
        this.pending = pending;
        this.options = options;
    }

    void diskSpaceLow(boolean low) {
        diskSpaceLow = low;
    }

    /** Why the last call of {@link #prepare} gave null. */
    ErrorCode refusal() {
        return refusal;
    }

    /** {@return the limit at which the last call of {@link #prepare} refused; null if there was none} */
    @Nullable
    Limit limit() {
        return limit;
    }

    /** @param next the following operation of the same transaction, if there is one */
    Txn.@Nullable Body prepare(Request request, @Nullable Request next, Caller caller) {
        limit = null;
        if (request instanceof Request.SetData set) {
            return setData(set, caller);
        }
        if (request instanceof Request.Create create) {
            return create(create, next, caller);
        }
        if (request instanceof Request.Delete delete) {
            return delete(delete, caller);
        }
        if (request instanceof Request.Check check) {
            return check(check, caller);
        }
        if (request instanceof Request.SetAcl set) {
            return setAcl(set, caller);
        }
        throw new IllegalArgumentException(request.opCode() + " is not a change of the tree");
    }

    /** {@return the list as it is stored; null if it is not a legal one} */
    private @Nullable List<Acl> stored(List<Acl> asked, Caller caller) {
        boolean refused = !options.digestsAccepted()
                && asked.stream().anyMatch(acl -> acl.scheme().equals("digest"));
        return refused ? null : AclRules.stored(asked, caller.ids());
    }

    private Txn.@Nullable Body create(Request.Create request, @Nullable Request next, Caller caller) {
        ErrorCode wrongMode = CreateRules.checkMode(request, options.extendedTypes());
        if (wrongMode != ErrorCode.OK) {
            return refuse(wrongMode);
        }
        if (isOver(caller)) {
            return refuse(ErrorCode.SESSION_EXPIRED);
        }
        String path = request.path();
        int slash = path.lastIndexOf('/');
        if (slash < 0 || path.indexOf('\0') >= 0) {
            return refuse(ErrorCode.BAD_ARGUMENTS);
        }
        List<Acl> acl = stored(request.acl(), caller);
        if (acl == null) {
            return refuse(ErrorCode.INVALID_ACL);
        }
        NodeView parent = pending.view(path.substring(0, slash));
        if (parent == null) {
            return refuse(ErrorCode.NO_NODE);
        }
        if (!options.authorizer().permits(parent.acl(), Acl.CREATE, caller.ids())) {
            return refuse(ErrorCode.NO_AUTH);
        }
        long created = parent.childrenCreated();
        if (CreateRules.isSequential(request)) {
            if (created >= CreateRules.RESTART_FROM
                    && CreateRules.kind(request) == NodeKind.EPHEMERAL
                    && !pending.hasSequentialChild(path.substring(0, slash))) {
                created = 0;
            }
            path = CreateRules.sequentialPath(path, created);
        } else {
            long count = CounterJump.requested(path, slash + 1, next);
            if (count >= 0 && maySetCounter(ZnodePath.parent(path), parent, caller)) {
                path = path.substring(0, slash + 1) + CounterJump.CHILD;
                created = Math.max(created, count - 1);
            }
        }
        return createUnder(parent, created, path, acl, request, caller);
    }

    /** A high counter ends a znode's use for sequential children, so it takes the right to administer the znode, or to have just created it. */
    private boolean maySetCounter(String path, NodeView node, Caller caller) {
        return pending.isCreatedNow(path) || options.authorizer().permits(node.acl(), Acl.ADMIN, caller.ids());
    }

    private Txn.@Nullable Body createUnder(
            NodeView parent, long created, String path, List<Acl> acl, Request.Create request, Caller caller) {
        if (ZnodePath.problem(path) != null) {
            return refuse(ErrorCode.BAD_ARGUMENTS);
        }
        if (CreateRules.isSequential(request) && created > Integer.MAX_VALUE) {
            boolean restarts = CreateRules.kind(request) == NodeKind.EPHEMERAL;
            return refuse(restarts ? ErrorCode.NO_ROOM : ErrorCode.NODE_EXISTS, Limit.SEQUENCE_NUMBERS);
        }
        if (pending.view(path) != null) {
            return refuse(ErrorCode.NODE_EXISTS);
        }
        if (parent.kind() == NodeKind.EPHEMERAL) {
            return refuse(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
        }
        int dataLength = length(request.data());
        if (diskSpaceLow) {
            return refuse(ErrorCode.NO_ROOM, Limit.DISK);
        }
        if (isBeyondQuota(path, 1, dataLength)) {
            return refuse(ErrorCode.QUOTA_EXCEEDED, Limit.QUOTA);
        }
        NodeKind kind = CreateRules.kind(request);
        if (kind == NodeKind.EPHEMERAL && !mayOwnAnother(path, caller.sessionId())) {
            return refuse(ErrorCode.NO_ROOM, Limit.EPHEMERALS);
        }
        long ttlMillis = kind == NodeKind.TTL ? request.ttlMillis() : 0;
        Txn.Body body = new Txn.Create(path, request.data(), acl, kind, created + 1, ttlMillis);
        if (isTooLong(body)) {
            return refuse(ErrorCode.BAD_ARGUMENTS, Limit.TRANSACTION_SIZE);
        }
        long owner = kind == NodeKind.EPHEMERAL ? caller.sessionId() : 0;
        pending.create(path, parent, created + 1, acl, kind, owner, dataLength);
        return body;
    }

    /**
     * The transaction that ends a session names all of its ephemeral znodes, and must not become too long to be kept. The
     * server itself has no session, and so owns none.
     */
    private boolean mayOwnAnother(String path, long sessionId) {
        long bytes = pending.sessions().ephemeralBytes(sessionId) + TxnCodec.size(path);
        return sessionId != 0 && bytes + CLOSE_SESSION_BYTES <= options.maxTxnBytes();
    }

    private Txn.@Nullable Body delete(Request.Delete request, Caller caller) {
        if (isOver(caller)) {
            return refuse(ErrorCode.SESSION_EXPIRED);
        }
        String path = request.path();
        int slash = path.lastIndexOf('/');
        if (slash < 0 || path.indexOf('\0') >= 0 || UNDELETABLE.contains(path)) {
            return refuse(ErrorCode.BAD_ARGUMENTS);
        }
        NodeView parent = pending.view(path.substring(0, slash));
        if (parent == null) {
            return refuse(ErrorCode.NO_NODE);
        }
        if (!options.authorizer().permits(parent.acl(), Acl.DELETE, caller.ids())) {
            return refuse(ErrorCode.NO_AUTH);
        }
        NodeView node = pending.view(path);
        if (node == null) {
            return refuse(ErrorCode.NO_NODE);
        }
        if (differs(request.version(), node.version())) {
            return refuse(ErrorCode.BAD_VERSION);
        }
        if (node.childCount() > 0) {
            return refuse(ErrorCode.NOT_EMPTY);
        }
        pending.delete(path, parent, node);
        return new Txn.Delete(path);
    }

    private Txn.@Nullable Body setData(Request.SetData request, Caller caller) {
        String path = request.path();
        NodeView node = permitted(path, Acl.WRITE, caller);
        if (node == null) {
            return null;
        }
        int dataLength = length(request.data());
        if (diskSpaceLow) {
            return refuse(ErrorCode.NO_ROOM, Limit.DISK);
        }
        if (isBeyondQuota(path, 0, dataLength - node.dataLength())) {
            return refuse(ErrorCode.QUOTA_EXCEEDED, Limit.QUOTA);
        }
        if (differs(request.version(), node.version())) {
            return refuse(ErrorCode.BAD_VERSION);
        }
        Txn.SetData txn = new Txn.SetData(path, request.data(), Stat.nextVersion(node.version()));
        if (isTooLong(txn)) {
            return refuse(ErrorCode.BAD_ARGUMENTS, Limit.TRANSACTION_SIZE);
        }
        pending.setData(path, node, dataLength, txn.version());
        return txn;
    }

    private Txn.@Nullable Body check(Request.Check request, Caller caller) {
        NodeView node = permitted(request.path(), Acl.READ, caller);
        if (node == null) {
            return null;
        }
        return differs(request.version(), node.version())
                ? refuse(ErrorCode.BAD_VERSION)
                : new Txn.Check(request.path());
    }

    private Txn.@Nullable Body setAcl(Request.SetAcl request, Caller caller) {
        if (isOver(caller)) {
            return refuse(ErrorCode.SESSION_EXPIRED);
        }
        String path = request.path();
        if (ZnodePath.problem(path) != null) {
            return refuse(ErrorCode.BAD_ARGUMENTS);
        }
        List<Acl> acl = stored(request.acl(), caller);
        if (acl == null) {
            return refuse(ErrorCode.INVALID_ACL);
        }
        NodeView node = permitted(path, Acl.ADMIN, caller);
        if (node == null) {
            return null;
        }
        if (differs(request.version(), node.aversion())) {
            return refuse(ErrorCode.BAD_VERSION);
        }
        Txn.SetAcl txn = new Txn.SetAcl(path, acl, Stat.nextVersion(node.aversion()));
        if (isTooLong(txn)) {
            return refuse(ErrorCode.BAD_ARGUMENTS, Limit.TRANSACTION_SIZE);
        }
        pending.setAcl(path, node, txn.acl(), txn.aversion());
        return txn;
    }

    /** What the operations on one znode itself begin with: session, path, existence, permission. */
    private @Nullable NodeView permitted(String path, int permission, Caller caller) {
        if (isOver(caller)) {
            refusal = ErrorCode.SESSION_EXPIRED;
            return null;
        }
        // A path that leads to a znode is legal; only of one that leads nowhere is it asked why.
        NodeView node = path.isEmpty() ? null : pending.view(path);
        if (node == null) {
            refusal = ZnodePath.problem(path) == null ? ErrorCode.NO_NODE : ErrorCode.BAD_ARGUMENTS;
            return null;
        }
        if (!options.authorizer().permits(node.acl(), permission, caller.ids())) {
            refusal = ErrorCode.NO_AUTH;
            return null;
        }
        return node;
    }

    private boolean isBeyondQuota(String path, int count, int bytes) {
        return pending.quotas().refuse(path, count, bytes, options);
    }

    private static int length(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }

    private boolean isOver(Caller caller) {
        return caller.sessionId() != 0 && !pending.sessions().exists(caller.sessionId());
    }

    private boolean isTooLong(Txn.Body body) {
        return TxnCodec.HEADER_BYTES + TxnCodec.size(body) > options.maxTxnBytes();
    }

    private static boolean differs(int expected, int actual) {
        return expected != -1 && expected != actual;
    }

    private Txn.@Nullable Body refuse(ErrorCode code, Limit exceeded) {
        limit = exceeded;
        return refuse(code);
    }

    private Txn.@Nullable Body refuse(ErrorCode code) {
        refusal = code;
        return null;
    }
}
