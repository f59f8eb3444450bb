package io.pinfold.server.learner;

import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.server.engine.Decision;
import io.pinfold.server.engine.ForwardedRequest;
import io.pinfold.server.engine.ForwardingCodec;
import io.pinfold.server.migration.ZooKeeperTxn;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Txn;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the requests of this member's clients to the leader of the ZooKeeper ensemble, and its decisions back, in the frames that
 * the engine exchanges with a leader of ours. The leader answers a change with the transaction itself, which names session and request.
 *
 * <p>Confined to the node loop.
 */
final class ClientRequests {

    /** A change that the leader has. */
    private record Waiting(long seq, long connection, int xid, boolean isMulti) {}

    /**
     * A question for everything that the leader committed until then.
     *
     * @param session for whose new connection it was asked; 0 if a client asked
     */
    private record Sync(long seq, long session, long connection) {}

    /** A client that asks whether its session lives. */
    private record Ping(long seq, long session) {}

    /** Behind it, the leader has renewed the sessions of the clients that asked. */
    private static final Sync RENEWED = new Sync(-1, 0, 0);

    private final DataTree tree;
    private final Map<Long, ArrayDeque<Waiting>> changes = new HashMap<>();
    private final Map<Long, ArrayDeque<Long>> attaches = new HashMap<>();
    private final ArrayDeque<Sync> syncs = new ArrayDeque<>();
    /** What waits for the sync behind it, because the leader says that the session lives. */
    private final Set<Long> attached = new HashSet<>();
    /** The newest connection of each session that waits for an answer. */
    private final Map<Long, Long> attaching = new HashMap<>();

    /** The leader renews these sessions now, and the others after that. */
    private List<Ping> renewing = List.of();

    private List<Ping> pings = new ArrayList<>();

    private final JuteWriter decisions = new JuteWriter(256);
    /** Frames that close connections. */
    private final List<JuteWriter> moves = new ArrayList<>();
    /** Where requests go; null without an up-to-date connection. */
    private @Nullable LeaderRequests leader;
    /** The epoch for which the engine registered its sessions; -1 if that is answered. */
    private long attachingEpoch = -1;

    private long epoch;
    /** Frames with requests that the leader does not get yet; null unless they are held. */
    private @Nullable List<byte[]> held;

    ClientRequests(DataTree tree) {
        this.tree = tree;
    }

    /** From now on the leader decides requests. */
    void open(LeaderRequests to) {
        leader = to;
    }

    /** {@return whether clients are served} */
    boolean isOpen() {
        return leader != null;
    }

    /** The connection to the leader is lost. What it has may or may not take effect, so the clients must reconnect. */
    void close() {
        leader = null;
        changes.clear();
        attaches.clear();
        syncs.clear();
        attached.clear();
        attaching.clear();
        renewing = List.of();
        pings.clear();
        decisions.reset();
        moves.clear();
        attachingEpoch = -1;
    }

    // ---- while this member takes over ----

    /** From now on the leader gets no new requests. */
    void hold() {
        held = new ArrayList<>();
    }

    boolean isHeld() {
        return held != null;
    }

    /** {@return whether a frame waits until {@link #release}, which is so for requests that are held} */
    boolean keeps(byte[] frame, int length) {
        List<byte[]> waiting = held;
        if (waiting == null || frame[0] != ForwardingCodec.REQUESTS) {
            return false;
        }
        waiting.add(Arrays.copyOf(frame, length));
        return true;
    }

    /** {@return the frames that were held, which are passed on as before from now on} */
    List<byte[]> release() {
        List<byte[]> waiting = held;
        held = null;
        return waiting == null ? List.of() : waiting;
    }

    /** {@return whether the leader has decided everything that it was sent} */
    boolean isDecided() {
        return leader != null && changes.isEmpty() && attaches.isEmpty() && syncs.isEmpty();
    }

    /** Asks the leader for everything that it committed until now. Nobody waits for the answer but {@link #isDecided}. */
    void sync() {
        if (leader != null) {
            sync(leader, new Sync(0, 0, 0), 0, 0);
        }
    }

    /** Asks the leader to close a session that has no client here. */
    void close(long session) {
        if (leader != null) {
            close(session, leader);
        }
    }

    private static void close(long session, LeaderRequests to) {
        to.request(session, 0, OpCode.CLOSE_SESSION.number(), new byte[0], List.of());
    }

    private void sync(LeaderRequests to, Sync sync, long session, int xid) {
        syncs.add(sync);
        JuteWriter path = new JuteWriter(16);
        path.writeString("/");
        to.request(session, xid, OpCode.SYNC.number(), path.toByteArray(), List.of());
    }

    // ---- from the engine ----

    /** A frame for the leader. {@return whether there is something to send back} */
    boolean onFrame(JuteReader in) throws MalformedFrameException {
        int type = in.readByte();
        long frameEpoch = in.readLong();
        if (type == ForwardingCodec.SESSIONS) {
            attachingEpoch = frameEpoch;
            return true;
        }
        LeaderRequests to = leader;
        if (type == ForwardingCodec.REQUESTS && to != null) {
            while (in.remaining() > 0) {
                onRequest(ForwardingCodec.readRequest(in, 0), to);
            }
        }
        return decisions.size() > 0 || !moves.isEmpty();
    }

    private void onRequest(ForwardedRequest request, LeaderRequests to) {
        long seq = request.seq();
        long connection = request.connection();
        long session = request.sessionId();
        int xid = request.xid();
        Integer known = tree.sessions().timeoutMillis(session);
        if (known != null) {
            to.heard(session, known);
        }
        switch (request.kind()) {
            case WRITE -> {
                if (attaching.getOrDefault(session, connection) != connection) {
                    moved(session, connection);
                    return;
                }
                Request change = Objects.requireNonNull(request.request());
                JuteWriter body = new JuteWriter(256);
                change.write(body);
                changes.computeIfAbsent(session, id -> new ArrayDeque<>())
                        .add(new Waiting(seq, connection, xid, change instanceof Request.Multi));
                to.request(session, xid, change.opCode().number(), body.toByteArray(), request.identities());
            }
            case SYNC -> sync(to, new Sync(seq, 0, connection), session, xid);
            case PING -> {
                pings.add(new Ping(seq, session));
                renew(to);
            }
            case CREATE_SESSION -> {
                long created = to.nextSession();
                changes.computeIfAbsent(created, id -> new ArrayDeque<>()).add(new Waiting(seq, connection, 0, false));
                JuteWriter timeout = new JuteWriter(4);
                timeout.writeInt(request.timeoutMillis());
                to.request(created, 0, OpCode.CREATE_SESSION.number(), timeout.toByteArray(), List.of());
            }
            case ATTACH -> {
                attaches.computeIfAbsent(session, id -> new ArrayDeque<>()).add(seq);
                attaching.put(session, connection);
                to.revalidate(session, request.timeoutMillis());
                sync(to, new Sync(seq, session, connection), session, xid);
            }
            case EXPIRE -> close(session, to);
            default -> {} // the client is alive
        }
    }

    /**
     * Has the leader renew sessions before their clients get an answer, because a lock rests on that. One question at a time, so that many
     * clients are no load.
     */
    private void renew(LeaderRequests to) {
        if (renewing.isEmpty() && !pings.isEmpty()) {
            renewing = pings;
            pings = new ArrayList<>();
            Map<Long, Integer> alive = new HashMap<>();
            for (Ping ping : renewing) {
                Integer timeoutMillis = tree.sessions().timeoutMillis(ping.session);
                if (timeoutMillis != null) {
                    alive.put(ping.session, timeoutMillis);
                }
            }
            to.renew(alive);
            sync(to, RENEWED, 0, 0);
        }
    }

    // ---- from the leader ----

    /** The leader committed a change, which will be applied next. */
    void committed(ZooKeeperTxn change) {
        Txn txn = change.txn();
        ArrayDeque<Waiting> waiting = changes.get(txn.sessionId());
        Waiting first = waiting == null ? null : waiting.peek();
        if (waiting == null || first == null || first.xid != txn.cxid()) {
            return;
        }
        waiting.remove();
        if (waiting.isEmpty()) {
            changes.remove(txn.sessionId());
        }
        List<ErrorCode> errors =
                change.errors().stream().map(ErrorCode::ofNumber).toList();
        ErrorCode refusal = errors.stream()
                .filter(error -> error != ErrorCode.OK)
                .findFirst()
                .orElse(ErrorCode.OK);
        if (refusal == ErrorCode.SESSION_MOVED) {
            moved(txn.sessionId(), first.connection);
            return;
        }
        boolean isLogged = refusal == ErrorCode.OK;
        List<OpResult> failed = first.isMulti && !isLogged
                ? errors.stream().<OpResult>map(OpResult.Failed::new).toList()
                : null;
        ForwardingCodec.writeDecision(
                decisions, first.seq, new Decision(txn.zxid(), isLogged, refusal, failed, txn.sessionId(), 0));
    }

    /** Everything is applied that was committed before the oldest sync. */
    void synced() {
        Sync sync = syncs.poll();
        if (sync == null) {
            return;
        } else if (sync.equals(RENEWED)) {
            renewed();
            return;
        }
        attaching.remove(sync.session, sync.connection);
        if (sync.session == 0 || attached.remove(sync.seq)) {
            decide(sync.seq, sync.session, ErrorCode.OK);
        }
    }

    private void renewed() {
        for (Ping ping : renewing) {
            boolean isAlive = tree.sessions().timeoutMillis(ping.session) != null;
            decide(ping.seq, ping.session, isAlive ? ErrorCode.OK : ErrorCode.SESSION_EXPIRED);
        }
        renewing = List.of();
        if (leader != null) {
            renew(leader);
        }
    }

    /**
     * The leader says whether a session lives, which this member carries from now on. Its client gets no answer before everything is
     * applied that it asked for over former connections: a request of the new one may have the same number.
     */
    void attached(long session, boolean isAlive) {
        ArrayDeque<Long> waiting = attaches.get(session);
        Long seq = waiting == null ? null : waiting.poll();
        if (waiting != null && waiting.isEmpty()) {
            attaches.remove(session);
        }
        if (seq != null && isAlive) {
            attached.add(seq);
        } else if (seq != null) {
            decide(seq, session, ErrorCode.SESSION_EXPIRED);
        }
    }

    /** The client uses another connection, so this one closes, as in ZooKeeper. */
    private void moved(long session, long connection) {
        JuteWriter frame = new JuteWriter(64);
        ForwardingCodec.writeSessionMoved(frame, session, connection, "its session moved to another connection");
        moves.add(frame);
    }

    /** Answers a request that has no transaction, as of the present state. */
    private void decide(long seq, long session, ErrorCode refusal) {
        ForwardingCodec.writeDecision(decisions, seq, Decision.refused(tree.lastZxid(), refusal, session));
    }

    // ---- to the engine ----

    /** Passes on what is decided. */
    void flush(Consumer<JuteWriter> engine) {
        if (leader != null && attachingEpoch >= 0) {
            epoch = attachingEpoch;
            attachingEpoch = -1;
            JuteWriter frame = new JuteWriter(32);
            ForwardingCodec.writeCatchUp(frame, epoch, tree.lastZxid());
            engine.accept(frame);
        }
        moves.forEach(engine);
        moves.clear();
        if (decisions.size() > 0) {
            JuteWriter frame = new JuteWriter(decisions.size() + 16);
            frame.writeByte(ForwardingCodec.DECISIONS);
            frame.writeLong(epoch);
            frame.writeRaw(decisions.array(), 0, decisions.size());
            decisions.reset();
            engine.accept(frame);
        }
    }
}
