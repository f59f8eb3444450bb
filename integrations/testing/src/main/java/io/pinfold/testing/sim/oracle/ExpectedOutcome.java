package io.pinfold.testing.sim.oracle;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.server.tree.NodeKind;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Determines the correct result of a write in a given state. Stateless. */
final class ExpectedOutcome {
    private static final Set<String> SERVERS_OWN = Set.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");
    private static final int SEQUENCE_DIGITS = 10;
    private static final Set<String> LEGAL_SCHEMES = Set.of("world", "digest", "ip", "x509", "sasl");

    /**
     * The correct result.
     *
     * @param error the error; {@code OK} for a successful write
     * @param place the index of the refused operation of a transaction
     * @param txn the resulting change
     */
    record Verdict(ErrorCode error, int place, Txn.@Nullable Body txn) {}

    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;
        final ErrorCode code;

        Refused(ErrorCode code) {
            super(null, null, false, false);
            this.code = code;
        }
    }

    private ExpectedOutcome() {}

    /** {@return the correct result for a request that a client sent; time is not taken into account} */
    static Verdict expect(State state, RequestRecord sent) {
        return expect(state, sent.request, sent.connectionHistory.session, sent.logins);
    }

    /** {@return the correct result for a request of a session that has not authenticated} */
    static Verdict expect(State state, Request request, long session) {
        return expect(state, request, session, List.of());
    }

    private static Verdict expect(State state, Request request, long session, List<AuthId> logins) {
        if (request instanceof Request.CloseSession) {
            return state.sessions.containsKey(session)
                    ? new Verdict(ErrorCode.OK, 0, new Txn.CloseSession(state.ephemerals(session)))
                    : new Verdict(ErrorCode.SESSION_EXPIRED, 0, null);
        }
        if (request instanceof Request.Multi multi) {
            return expectMulti(state, multi, session, logins);
        }
        if (request instanceof Request.Check) {
            return new Verdict(ErrorCode.UNIMPLEMENTED, 0, null);
        }
        if (request instanceof Request.Reconfig) {
            return new Verdict(ErrorCode.RECONFIG_DISABLED, 0, null);
        }
        try {
            return new Verdict(ErrorCode.OK, 0, one(state, request, session, logins));
        } catch (Refused refused) {
            return new Verdict(refused.code, 0, null);
        }
    }

    private static Verdict expectMulti(State state, Request.Multi multi, long session, List<AuthId> logins) {
        State draft = state.next(state.zxid + 1);
        List<Txn.Body> ops = new ArrayList<>();
        for (Request request : multi.ops()) {
            try {
                Txn.Body op = one(draft, request, session, logins);
                draft.applyOne(op, new Txn(draft.zxid, 0, session, 0, op), ops.size());
                ops.add(op);
            } catch (Refused refused) {
                return new Verdict(refused.code, ops.size(), null);
            }
        }
        return new Verdict(ErrorCode.OK, 0, new Txn.Multi(ops));
    }

    private static Txn.Body one(State state, Request request, long session, List<AuthId> logins) throws Refused {
        if (request instanceof Request.Create create) {
            return create(state, create, session, logins);
        }
        need(state.sessions.containsKey(session), ErrorCode.SESSION_EXPIRED);
        if (request instanceof Request.Delete delete) {
            return delete(state, delete);
        }
        if (request instanceof Request.SetData set) {
            ModelNode node = legal(state, set.path());
            version(set.version(), node.version);
            return new Txn.SetData(set.path(), set.data(), Stat.nextVersion(node.version));
        }
        if (request instanceof Request.Check check) {
            version(check.version(), legal(state, check.path()).version);
            return new Txn.Check(check.path());
        }
        if (request instanceof Request.SetAcl set) {
            need(ZnodePath.problem(set.path()) == null, ErrorCode.BAD_ARGUMENTS);
            List<Acl> acl = stored(set.acl(), logins);
            ModelNode node = legal(state, set.path());
            version(set.version(), node.aversion);
            return new Txn.SetAcl(set.path(), acl, Stat.nextVersion(node.aversion));
        }
        throw new IllegalArgumentException(request.opCode() + " changes no znode");
    }

    private static Txn.Body create(State state, Request.Create request, long session, List<AuthId> logins)
            throws Refused {
        CreateMode mode = CreateMode.ofFlag(request.flags());
        if (mode == null) {
            throw new Refused(ErrorCode.BAD_ARGUMENTS);
        }
        need(!mode.hasTtl(), ErrorCode.UNIMPLEMENTED);
        if (request.opCode() == OpCode.CREATE_TTL) {
            throw new Refused(request.ttlMillis() >= 0 ? ErrorCode.BAD_ARGUMENTS : ErrorCode.UNIMPLEMENTED);
        }
        need(state.sessions.containsKey(session), ErrorCode.SESSION_EXPIRED);
        String path = request.path();
        need(path.contains("/") && path.indexOf('\0') < 0, ErrorCode.BAD_ARGUMENTS);
        List<Acl> acl = stored(request.acl(), logins);
        ModelNode parent = state.node(path.substring(0, path.lastIndexOf('/')));
        if (parent == null) {
            throw new Refused(ErrorCode.NO_NODE);
        }
        if (mode.isSequential()) {
            String number = Long.toString(parent.created);
            path += "0".repeat(Math.max(0, SEQUENCE_DIGITS - number.length())) + number;
        }
        need(ZnodePath.problem(path) == null, ErrorCode.BAD_ARGUMENTS);
        need(state.node(path) == null, ErrorCode.NODE_EXISTS);
        need(parent.owner == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
        NodeKind kind = mode.isEphemeral() ? NodeKind.EPHEMERAL : NodeKind.PERSISTENT;
        if (request.opCode() == OpCode.CREATE_CONTAINER) {
            kind = NodeKind.CONTAINER;
        }
        return new Txn.Create(path, request.data(), acl, kind, parent.created + 1);
    }

    private static Txn.Body delete(State state, Request.Delete request) throws Refused {
        String path = request.path();
        need(path.contains("/") && path.indexOf('\0') < 0, ErrorCode.BAD_ARGUMENTS);
        need(!SERVERS_OWN.contains(path), ErrorCode.BAD_ARGUMENTS);
        ModelNode node = state.node(path);
        if (node == null || state.node(path.substring(0, path.lastIndexOf('/'))) == null) {
            throw new Refused(ErrorCode.NO_NODE);
        }
        version(request.version(), node.version);
        need(node.children.isEmpty(), ErrorCode.NOT_EMPTY);
        return new Txn.Delete(path);
    }

    private static List<Acl> stored(List<Acl> asked, List<AuthId> logins) throws Refused {
        List<Acl> stored = new ArrayList<>();
        for (Acl acl : new LinkedHashSet<>(asked)) {
            if (acl.scheme().equals("auth") && !logins.isEmpty()) {
                logins.forEach(login -> stored.add(new Acl(acl.permissions(), login.scheme(), login.id())));
            } else {
                need(LEGAL_SCHEMES.contains(acl.scheme()), ErrorCode.INVALID_ACL);
                stored.add(acl);
            }
        }
        need(!asked.isEmpty(), ErrorCode.INVALID_ACL);
        return stored;
    }

    private static ModelNode legal(State state, String path) throws Refused {
        need(ZnodePath.problem(path) == null, ErrorCode.BAD_ARGUMENTS);
        ModelNode node = state.node(path);
        if (node == null) {
            throw new Refused(ErrorCode.NO_NODE);
        }
        return node;
    }

    private static void version(int expected, int actual) throws Refused {
        need(expected == -1 || expected == actual, ErrorCode.BAD_VERSION);
    }

    private static void need(boolean condition, ErrorCode otherwise) throws Refused {
        if (!condition) {
            throw new Refused(otherwise);
        }
    }
}
