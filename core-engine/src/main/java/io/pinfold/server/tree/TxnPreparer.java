package io.pinfold.server.tree;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests in the order of their arrival, and turns them into transactions with zxids. The leader does this before it
 * replicates them. Each request is checked against the state after all earlier ones, so requests need not wait for each other.
 *
 * <p>A refused request uses no zxid and changes nothing. Apache ZooKeeper logs refused requests, but clients cannot see the
 * difference.
 *
 * <p>Confined to the node loop. A new leader makes a new one, once all that was committed before is applied.
 */
public final class TxnPreparer {
    /** More than any request of the default size can become, and what a record of the log must be able to hold. */
    public static final int DEFAULT_MAX_TXN_BYTES = 16 * 1024 * 1024;

    /** Leaves out a bit that sessions have that are not replicated. */
    private static final long RANDOM_MASK = 0x00fe_ffff_ffff_ffffL;

    /** The pending changes of this many znodes or sessions take a few megabytes. */
    private static final int MAX_BACKLOG = 10_000;

    private final PendingTree pending;
    private final WriteRules rules;
    private final DataBudget budget;
    private final int maxTxnBytes;
    private long lastZxid;

    /** Makes one whose transactions follow a zxid. */
    public TxnPreparer(DataTree tree, long lastZxid, TxnPreparerOptions options) {
        this.lastZxid = lastZxid;
        this.maxTxnBytes = options.maxTxnBytes();
        pending = new PendingTree(tree);
        rules = new WriteRules(pending, options);
        budget = new DataBudget(tree, pending);
    }

    /** {@return the last zxid that was assigned} */
    public long lastZxid() {
        return lastZxid;
    }

    /** Removes the pending changes of all transactions up to this one: the tree has them now. */
    public void applied(long zxid) {
        pending.applied(zxid);
    }

    /** Skips the zxids of entries that were not prepared here. */
    public void skipTo(long zxid) {
        lastZxid = Math.max(lastZxid, zxid);
    }

    /** Sets whether the disk is nearly full. Then only deletions are accepted. */
    public void diskSpaceLow(boolean low) {
        rules.diskSpaceLow(low);
    }

    /** Sets the logical size above which writes that grow the data are rejected, except those that may use the reserve. */
    public void dataLimit(long bytes) {
        budget.setLimit(bytes);
    }

    /** {@return whether so many changes wait for the disks that the server should not add deletions of its own} */
    public boolean isBacklogged() {
        return pending.size() >= MAX_BACKLOG;
    }

    /** {@return whether so few sessions begin or end in pending transactions that more may expire} */
    public boolean mayExpireSessions() {
        return pending.sessions().changeCount() < MAX_BACKLOG;
    }

    /** {@return how many znodes have changes that are not applied yet} */
    public int pendingNodes() {
        return pending.size();
    }

    /** {@return the ACL of a znode after all pending changes; null if it does not exist then} */
    public @Nullable List<Acl> pendingAcl(String path) {
        NodeView node = pending.view(path);
        return node == null ? null : node.acl();
    }

    /**
     * Checks a request and creates its transaction. If this throws an exception, the request has changed nothing.
     *
     * @param cxid the client's number of the request
     * @param timeMillis the clock, in milliseconds since 1970
     */
    public PrepareResult prepare(Request request, Caller caller, int cxid, long timeMillis) {
        if (request instanceof Request.CloseSession) {
            return prepareCloseSession(caller.sessionId(), cxid, timeMillis);
        }
        if (cxid == Txn.BEFORE_END) {
            return PrepareResult.refused(ErrorCode.BAD_ARGUMENTS); // it would end the session
        }
        pending.begin();
        try {
            return judge(request, caller, cxid, timeMillis);
        } catch (RuntimeException | Error e) {
            pending.rollback();
            throw e;
        }
    }

    private PrepareResult judge(Request request, Caller caller, int cxid, long timeMillis) {
        if (request instanceof Request.Multi multi) {
            return prepareMulti(multi, caller, cxid, timeMillis);
        }
        if (request instanceof Request.Check) {
            return PrepareResult.refused(ErrorCode.UNIMPLEMENTED);
        }
        Txn.Body body = rules.prepare(request, null, caller);
        if (body == null) {
            return new PrepareResult(null, rules.refusal(), null, rules.limit());
        }
        if (!budget.admits(body, caller.sessionId())) {
            pending.rollback();
            return new PrepareResult(null, ErrorCode.NO_ROOM, null, Limit.DATA);
        }
        return PrepareResult.of(accept(body, caller.sessionId(), cxid, timeMillis));
    }

    private PrepareResult prepareMulti(Request.Multi multi, Caller caller, int cxid, long timeMillis) {
        List<Request> requests = multi.ops();
        List<Txn.Body> ops = new ArrayList<>(requests.size());
        long size = TxnCodec.HEADER_BYTES;
        int firstGrowing = 0;
        for (Request request : requests) {
            Request next = ops.size() + 1 < requests.size() ? requests.get(ops.size() + 1) : null;
            Txn.Body op = rules.prepare(request, next, caller);
            if (op == null) {
                return refuseMulti(ops.size(), rules.refusal(), rules.limit(), requests.size());
            }
            size += TxnCodec.size(op);
            if (size > maxTxnBytes) {
                return refuseMulti(ops.size(), ErrorCode.BAD_ARGUMENTS, Limit.TRANSACTION_SIZE, requests.size());
            }
            ops.add(op);
            firstGrowing = pending.growth() <= 0 ? ops.size() : firstGrowing;
        }
        Txn.Body body = new Txn.Multi(ops);
        if (!budget.admits(body, caller.sessionId())) { // only the net growth counts
            int place = budget.findRoomCheck(ops).orElse(firstGrowing);
            return refuseMulti(place, ErrorCode.NO_ROOM, Limit.DATA, requests.size());
        }
        return PrepareResult.of(accept(body, caller.sessionId(), cxid, timeMillis));
    }

    private PrepareResult refuseMulti(int place, ErrorCode refusal, @Nullable Limit limit, int size) {
        pending.rollback();
        List<OpResult> results = new ArrayList<>(size);
        results.addAll(Collections.nCopies(place, new OpResult.Failed(ErrorCode.OK)));
        results.add(new OpResult.Failed(refusal));
        results.addAll(Collections.nCopies(size - place - 1, new OpResult.Failed(ErrorCode.RUNTIME_INCONSISTENCY)));
        return new PrepareResult(null, refusal, results, limit);
    }

    /**
     * Begins a session. Its id is made of the member's and of a random number: a server that lost its data, or got an older copy
     * of them, must not give a client the id that another one still knows, and with it the password.
     *
     * @param timeoutMillis the timeout that was agreed on
     * @param memberId the member to which the client is connected, 1 to 254
     * @param random makes the id
     * @param timeMillis the clock, in milliseconds since 1970
     */
    public PrepareResult prepareCreateSession(int timeoutMillis, int memberId, long random, long timeMillis) {
        if (memberId < 1 || memberId > 254) {
            throw new IllegalArgumentException("A member's id is from 1 to 254, not " + memberId);
        }
        pending.begin();
        long sessionId = freeSessionId((long) memberId << 56, random);
        pending.sessions().change(sessionId, lastZxid + 1, true);
        return PrepareResult.of(accept(new Txn.CreateSession(timeoutMillis), sessionId, 0, timeMillis));
    }

    /**
     * Records that a session goes on at another member, so that the former one learns of this from the log at the latest. The entry is
     * a transaction without changes.
     *
     * @param timeMillis the clock, in milliseconds since 1970
     */
    public Txn prepareMove(long sessionId, long timeMillis) {
        pending.begin();
        return accept(new Txn.Multi(List.of()), sessionId, 0, timeMillis);
    }

    private long freeSessionId(long member, long random) {
        long sessionId = member | random & RANDOM_MASK;
        while (pending.sessions().isTaken(sessionId)) {
            sessionId = member | sessionId + 1 & RANDOM_MASK;
        }
        return sessionId;
    }

    /**
     * Ends a session and all of its ephemeral znodes. From now on the session's requests are refused.
     *
     * @param timeMillis the clock, in milliseconds since 1970
     */
    public PrepareResult prepareCloseSession(long sessionId, int cxid, long timeMillis) {
        return pending.sessions().exists(sessionId)
                ? PrepareResult.of(close(sessionId, cxid, timeMillis))
                : PrepareResult.refused(ErrorCode.SESSION_EXPIRED);
    }

    private Txn close(long sessionId, int cxid, long timeMillis) {
        pending.begin();
        List<String> ephemerals = pending.ephemerals(sessionId, Integer.MAX_VALUE);
        ephemerals.forEach(pending::delete);
        pending.sessions().change(sessionId, lastZxid + 1, false);
        return accept(new Txn.CloseSession(ephemerals), sessionId, cxid, timeMillis);
    }

    /**
     * Takes the next step of ending a session with many ephemeral znodes, which nobody else ends: deletes some of them, the oldest first.
     * The last step closes the session. From the first one on, the session's requests are refused.
     *
     * @param most how many znodes one step deletes
     * @param timeMillis the clock, in milliseconds since 1970
     */
    public Txn prepareStepOfEnd(long sessionId, int cxid, int most, long timeMillis) {
        List<String> first = pending.ephemerals(sessionId, most + 1);
        if (first.size() <= most) {
            return close(sessionId, cxid, timeMillis);
        }
        pending.begin();
        List<Txn.Body> deletions = new ArrayList<>(most);
        for (String path : first.subList(0, most)) {
            pending.delete(path);
            deletions.add(new Txn.Delete(path));
        }
        pending.sessions().change(sessionId, lastZxid + 1, false);
        return accept(new Txn.Multi(deletions), sessionId, Txn.BEFORE_END, timeMillis);
    }

    /**
     * Deletes a znode in the server's own name, unless something of it is under way already.
     *
     * @param timeMillis the clock, in milliseconds since 1970
     * @return the transaction, or {@code null} if the znode stays
     */
    public @Nullable Txn prepareRemoval(Znode node, long timeMillis) {
        pending.begin();
        String path = node.path();
        if (pending.view(path) != node || node.childCount() > 0) {
            return null;
        }
        pending.delete(path);
        return accept(new Txn.Delete(path), 0, 0, timeMillis);
    }

    private Txn accept(Txn.Body body, long sessionId, int cxid, long timeMillis) {
        lastZxid++;
        pending.commit(lastZxid);
        return new Txn(lastZxid, timeMillis, sessionId, cxid, body);
    }
}
