package io.pinfold.testing.sim.oracle;

import io.pinfold.ErrorCode;
import io.pinfold.server.tree.Txn;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The shared knowledge of all invariants: the model, all connections and sessions, and the request behind each change.
 * Processes each event before the invariants do. Confined to the simulation thread.
 */
public final class History {
    private final Model model;
    private final Map<Long, ConnectionHistory> conversations = new HashMap<>();
    private final TreeMap<Long, SessionHistory> sessions = new TreeMap<>();
    private long questions;
    /** The highest zxid that any client has seen in a reply or an event. */
    private long highestSeen;

    private boolean diskSpaceWasLow;

    private Model.@Nullable Step newStep;
    private @Nullable RequestRecord answered;
    private List<SessionHistory.Match> matches = List.of();

    /**
     * Creates an empty history.
     *
     * @param remembered the number of states that the model keeps
     */
    public History(int remembered) {
        model = new Model(remembered);
    }

    Model model() {
        return model;
    }

    /** {@return the entry that this event committed, if it is the first commit of that entry} */
    Model.@Nullable Step newStep() {
        return newStep;
    }

    /** {@return the request that this event answers} */
    @Nullable
    RequestRecord answered() {
        return answered;
    }

    /** {@return the changes whose requests became known with this event} */
    List<SessionHistory.Match> matches() {
        return matches;
    }

    /** {@return whether a leader may have refused to create or change znodes for lack of disk space} */
    boolean diskSpaceWasLow() {
        return diskSpaceWasLow;
    }

    ConnectionHistory conversation(long connection) {
        ConnectionHistory found = conversations.get(connection);
        if (found == null) {
            throw new IllegalStateException("Connection " + connection + " had no handshake");
        }
        return found;
    }

    /** {@return the earliest zxid at which the server may have decided this request} */
    long earliest(RequestRecord request) {
        SessionHistory sessionHistory = sessions.get(request.connectionHistory.session);
        return Math.max(request.seenBefore, sessionHistory == null ? 0 : sessionHistory.begunZxid);
    }

    @Nullable
    SessionHistory session(long id) {
        return sessions.get(id);
    }

    private SessionHistory story(long id) {
        return sessions.computeIfAbsent(id, SessionHistory::new);
    }

    void onEvent(SimEvent event) {
        newStep = null;
        answered = null;
        matches = List.of();
        if (event instanceof SimEvent.Committed committed) {
            commit(committed);
        } else if (event instanceof SimEvent.ReplyReceived reply) {
            answer(reply);
        } else if (event instanceof SimEvent.EventReceived told) {
            see(conversation(told.connection()), told.zxid());
        } else if (event instanceof SimEvent.RequestSent asked) {
            ConnectionHistory connectionHistory = conversation(asked.connection());
            connectionHistory.ask(new RequestRecord(connectionHistory, questions++, asked, highestSeen));
        } else if (event instanceof SimEvent.HandshakeSent greeted) {
            greet(greeted);
        } else if (event instanceof SimEvent.HandshakeAnswered welcomed) {
            welcome(welcomed);
        } else if (event instanceof SimEvent.GarbageSent wild) {
            conversation(wild.connection()).wild = true;
        } else if (event instanceof SimEvent.ConnectionClosed hungUp) {
            conversation(hungUp.connection()).over = true;
        } else if (event instanceof SimEvent.DiskSpaceLow) {
            diskSpaceWasLow = true;
        }
    }

    private void greet(SimEvent.HandshakeSent greeted) {
        ConnectionHistory connectionHistory = new ConnectionHistory(greeted.connection(), greeted.atNanos());
        connectionHistory.limitCode = greeted.request().isPinfold() ? ErrorCode.NO_ROOM : ErrorCode.SYSTEM_ERROR;
        conversations.put(greeted.connection(), connectionHistory);
        long session = greeted.request().sessionId();
        if (session != 0) {
            story(session).add(connectionHistory);
        }
    }

    private void welcome(SimEvent.HandshakeAnswered welcomed) {
        ConnectionHistory connectionHistory = conversation(welcomed.connection());
        connectionHistory.welcomed = welcomed.response().sessionId() != 0;
        connectionHistory.timeoutMillis = welcomed.response().timeoutMillis();
        if (connectionHistory.session == 0 && connectionHistory.welcomed) {
            SessionHistory sessionHistory = story(welcomed.response().sessionId());
            sessionHistory.add(connectionHistory);
            matches = sessionHistory.explain();
        }
    }

    private void commit(SimEvent.Committed committed) {
        newStep = model.commit(committed.entry());
        Txn txn = newStep == null ? null : newStep.txn();
        if (newStep == null || txn == null || txn.sessionId() == 0) {
            return;
        }
        if (txn.body() instanceof Txn.Multi multi && multi.ops().isEmpty()) {
            return; // a refused request has a zxid in ZooKeeper
        }
        if (txn.beginsEnd()) {
            return; // no client asked for that
        }
        SessionHistory sessionHistory = story(txn.sessionId());
        if (txn.body() instanceof Txn.CreateSession create) {
            sessionHistory.begunZxid = txn.zxid();
            sessionHistory.timeoutMillis = create.timeoutMillis();
            return;
        }
        if (txn.body() instanceof Txn.CloseSession) {
            sessionHistory.endedZxid = txn.zxid();
            if (txn.cxid() == 0) {
                return; // the session has expired
            }
        }
        sessionHistory.changed(newStep);
        matches = new ArrayList<>(sessionHistory.explain());
    }

    private void answer(SimEvent.ReplyReceived reply) {
        ConnectionHistory connectionHistory = conversation(reply.connection());
        if (connectionHistory.wild) {
            return;
        }
        RequestRecord request = connectionHistory.take(reply.header().xid());
        if (request == null) {
            throw new Violation(
                    FifoClientOrder.class.getSimpleName(),
                    "connection " + reply.connection() + " got the reply " + reply.header() + " out of order");
        }
        request.header = reply.header();
        request.body = reply.body();
        request.answeredNanos = reply.atNanos();
        answered = request;
        see(connectionHistory, reply.header().zxid());
        if (request.isWrite() && request.succeeded() && request.step == null) {
            SessionHistory sessionHistory = sessions.get(connectionHistory.session);
            if (sessionHistory != null) {
                sessionHistory.assignStep(request);
            }
        }
    }

    private void see(ConnectionHistory connectionHistory, long zxid) {
        if (zxid <= 0) {
            return;
        }
        if (connectionHistory.firstZxid == 0) {
            connectionHistory.firstZxid = zxid;
        }
        connectionHistory.lastZxid = zxid;
        highestSeen = Math.max(highestSeen, zxid);
    }
}
