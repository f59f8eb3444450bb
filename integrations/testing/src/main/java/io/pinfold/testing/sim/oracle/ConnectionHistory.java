package io.pinfold.testing.sim.oracle;

import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.server.engine.Policy;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The frames of one connection between a client and a member. Confined to the simulation thread. */
final class ConnectionHistory {
    static final int PING = -2;

    final long connection;
    final long greetedNanos;
    /** The identities that the client has shown, in order; simulated servers know only the scheme {@code digest}. */
    final Set<AuthId> logins = new LinkedHashSet<>();

    private final List<RequestRecord> writes = new ArrayList<>();
    private final Map<Integer, List<RequestRecord>> writesByXid = new HashMap<>();
    private final ArrayDeque<RequestRecord> unanswered = new ArrayDeque<>();
    private final ArrayDeque<RequestRecord> pings = new ArrayDeque<>();

    /** The session; 0 while it is not known. */
    long session;

    /** The index of this connection among those of its session. */
    int place = -1;

    /** The code that the server sends to this kind of client at a limit. */
    ErrorCode limitCode = ErrorCode.NO_ROOM;

    int timeoutMillis;
    boolean welcomed;
    boolean wild;
    boolean over;
    /** The first zxid of a reply; 0 if there was none yet. */
    long firstZxid;

    /** The latest zxid of a reply or an event. */
    long lastZxid;

    ConnectionHistory(long connection, long greetedNanos) {
        this.connection = connection;
        this.greetedNanos = greetedNanos;
    }

    void ask(RequestRecord request) {
        if (request.request instanceof Request.Auth auth && auth.scheme().equals("digest")) {
            logins.add(Objects.requireNonNull(Policy.Login.DEFAULT.digestOf(auth.auth())));
        }
        if (request.isWrite()) {
            writes.add(request);
            writesByXid.computeIfAbsent(request.xid, xid -> new ArrayList<>(1)).add(request);
        }
        (request.request.opCode() == OpCode.PING ? pings : unanswered).add(request);
    }

    /** {@return the requests without a reply, in order, except pings} */
    Iterable<RequestRecord> unanswered() {
        return unanswered;
    }

    /** {@return the writes that were sent after a request of any connection, in order} */
    List<RequestRecord> writesAfter(RequestRecord request) {
        int first = writes.size();
        while (first > 0 && writes.get(first - 1).number > request.number) {
            first--;
        }
        return writes.subList(first, writes.size());
    }

    /** {@return the writes that were sent with this xid, in order} */
    List<RequestRecord> writesWith(int xid) {
        return writesByXid.getOrDefault(xid, List.of());
    }

    /** {@return the request for a reply with this xid, or null if the reply is out of order} */
    @Nullable
    RequestRecord take(int xid) {
        if (xid == PING && !pings.isEmpty()) {
            return pings.poll();
        }
        RequestRecord first = unanswered.peek();
        if (first != null && first.xid == xid) {
            return unanswered.poll();
        }
        for (RequestRecord request : unanswered) {
            OpCode op = request.request.opCode();
            if (request.xid == xid && (op == OpCode.AUTH || op == OpCode.SASL)) {
                unanswered.remove(request);
                return request;
            }
        }
        return null;
    }
}
