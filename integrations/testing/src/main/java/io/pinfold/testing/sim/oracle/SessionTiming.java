package io.pinfold.testing.sim.oracle;

import io.pinfold.server.tree.Txn;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A session lives for its timeout after the sending of each answered ping. Without any contact it expires not much
 * later than its timeout.
 */
final class SessionTiming implements Invariant {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Timing timing;
    /** The time until which each session must live. */
    private final Map<Long, Long> promised = new HashMap<>();

    private final Map<Long, Long> expired = new HashMap<>();
    /** The earliest possible time of the last contact with each session. */
    private final Map<Long, Long> heard = new HashMap<>();

    /** The sessions that their clients wanted to close. */
    private final Set<Long> closed = new HashSet<>();

    /** The timeout with which each session was created, in milliseconds. */
    private final Map<Long, Integer> timeouts = new HashMap<>();

    /**
     * By how much sessions have expired too late since faults last ended. A further fault would excuse that, so they are reported only at
     * the end, when the caller knows that there was none.
     */
    private final Map<Long, Long> lateExpiries = new TreeMap<>();

    private boolean haveFaultsEnded;
    private long servedNanos;

    SessionTiming(Timing timing) {
        this.timing = timing;
    }

    @Override
    public void onEvent(SimEvent event, History history) {
        if (event instanceof SimEvent.LeaderServing served) {
            servedNanos = served.atNanos();
        } else if (event instanceof SimEvent.FaultsEnded healed) {
            servedNanos = Math.max(servedNanos, healed.atNanos());
            haveFaultsEnded = true;
            lateExpiries.clear();
        } else if (event instanceof SimEvent.HandshakeAnswered welcomed) {
            ConnectionHistory connectionHistory = history.conversation(welcomed.connection());
            if (connectionHistory.welcomed) {
                promise(connectionHistory, connectionHistory.greetedNanos);
                if (connectionHistory.place > 0) {
                    servedNanos = welcomed.atNanos(); // a new leader waits while clients come back
                }
            }
        } else if (event instanceof SimEvent.RequestSent || event instanceof SimEvent.HandshakeSent) {
            long connection = event instanceof SimEvent.RequestSent asked
                    ? asked.connection()
                    : ((SimEvent.HandshakeSent) event).connection();
            heard.put(history.conversation(connection).session, event.atNanos());
            if (event instanceof SimEvent.RequestSent asked && asked.request() instanceof Request.CloseSession) {
                closed.add(history.conversation(connection).session);
            }
        }
        RequestRecord request = history.answered();
        if (request != null && request.request.opCode() == OpCode.PING) {
            promise(request.connectionHistory, request.askedNanos);
        }
        Model.Step step = history.newStep();
        Txn txn = step == null ? null : step.txn();
        if (txn != null && isEnd(txn) && !closed.contains(txn.sessionId())) {
            boolean isFirstStep = expired.putIfAbsent(txn.sessionId(), event.atNanos()) == null;
            long overdue = overdueNanos(txn.sessionId(), event.atNanos(), history);
            if (isFirstStep && haveFaultsEnded && overdue > 0) {
                lateExpiries.put(txn.sessionId(), overdue);
            }
            check(txn.sessionId());
        } else if (txn != null && txn.body() instanceof Txn.CreateSession created) {
            timeouts.put(txn.sessionId(), created.timeoutMillis());
            heard.putIfAbsent(txn.sessionId(), event.atNanos());
        }
    }

    private static boolean isEnd(Txn txn) {
        return txn.beginsEnd() || txn.body() instanceof Txn.CloseSession && txn.cxid() == 0;
    }

    private void promise(ConnectionHistory connectionHistory, long fromNanos) {
        long timeout = connectionHistory.timeoutMillis * NANOS_PER_MILLI;
        long until = fromNanos + timeout - timeout / 1000 * timing.slackPerMille();
        promised.merge(connectionHistory.session, until, Math::max);
        check(connectionHistory.session);
    }

    private void check(long session) {
        Long end = expired.get(session);
        Long until = promised.get(session);
        if (end != null && until != null && end < until) {
            throw violation("session 0x" + Long.toHexString(session) + " expired " + (until - end) / NANOS_PER_MILLI
                    + " ms too early");
        }
    }

    /** {@return by how much a session that still exists at a time is overdue; not positive if it is not} */
    private long overdueNanos(long session, long atNanos, History history) {
        long timeout = timeouts.getOrDefault(session, 0) * NANOS_PER_MILLI;
        SessionHistory sessionHistory = history.session(session);
        if (sessionHistory != null) {
            for (ConnectionHistory connectionHistory : sessionHistory.conversations) {
                timeout = Math.max(timeout, connectionHistory.timeoutMillis * NANOS_PER_MILLI);
            }
        }
        long since = Math.max(servedNanos, heard.getOrDefault(session, 0L));
        return atNanos - (since + timeout + timeout / 1000 * timing.slackPerMille() + timing.lateNanos());
    }

    @Override
    public void end(long atNanos, History history) {
        lateExpiries.forEach((session, nanos) -> {
            throw violation(
                    "session 0x" + Long.toHexString(session) + " expired " + nanos / NANOS_PER_MILLI + " ms too late");
        });
        history.model().last().sessions.forEach((session, timeoutMillis) -> {
            timeouts.put(session, timeoutMillis);
            long overdue = overdueNanos(session, atNanos, history);
            if (overdue > 0) {
                throw violation("session 0x" + Long.toHexString(session) + " should have expired "
                        + overdue / NANOS_PER_MILLI + " ms ago");
            }
        });
    }
}
