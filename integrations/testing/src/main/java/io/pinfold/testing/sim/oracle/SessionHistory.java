package io.pinfold.testing.sim.oracle;

import io.pinfold.server.tree.Txn;
import io.pinfold.server.tree.TxnCodec;
import io.pinfold.wire.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The connections of one session in order, and its changes. Confined to the simulation thread. */
final class SessionHistory {
    /** A change and its request. */
    record Match(RequestRecord requestRecord, Model.Step step, long previousZxid) {}

    final long session;
    final List<ConnectionHistory> conversations = new ArrayList<>();
    private final ArrayDeque<Model.Step> unexplained = new ArrayDeque<>();
    /** Changes that requests of several connections may have caused. */
    private final List<Model.Step> ambiguous = new ArrayList<>();

    private long lastMatched = -1;
    private long lastMatchedZxid;
    /** The timeout that the member recorded in the transaction that opened the session. */
    int timeoutMillis;

    long begunZxid;
    long endedZxid;

    SessionHistory(long session) {
        this.session = session;
    }

    void add(ConnectionHistory connection) {
        connection.session = session;
        connection.place = conversations.size();
        conversations.add(connection);
    }

    boolean isWild() {
        for (ConnectionHistory connection : conversations) {
            if (connection.wild) {
                return true;
            }
        }
        return false;
    }

    void changed(Model.Step step) {
        unexplained.add(step);
    }

    List<Model.Step> unexplained() {
        return List.copyOf(unexplained);
    }

    /** {@return the changes whose requests are known now, in order} */
    List<Match> explain() {
        List<Match> matches = new ArrayList<>();
        while (!unexplained.isEmpty()) {
            Model.Step step = unexplained.peek();
            List<RequestRecord> candidates = candidates(step);
            if (candidates.isEmpty()) {
                break;
            }
            unexplained.poll();
            RequestRecord first = candidates.get(0);
            boolean sure = connections(candidates) == 1;
            if (sure) {
                first.step = step;
                matches.add(new Match(first, step, lastMatchedZxid));
                lastMatched = Math.max(lastMatched, first.number);
                lastMatchedZxid = step.entry().zxid();
            } else {
                ambiguous.add(step);
            }
        }
        return matches;
    }

    /** A request succeeded whose change was not known before. */
    void assignStep(RequestRecord request) {
        for (Model.Step step : ambiguous) {
            if (fits(request, step)) {
                ambiguous.remove(step);
                request.step = step;
                return;
            }
        }
    }

    private static int connections(List<RequestRecord> candidates) {
        TreeSet<Long> connections = new TreeSet<>();
        candidates.forEach(c -> connections.add(c.connectionHistory.connection));
        return connections.size();
    }

    /** The requests that may have caused this change: the next ones in order, or otherwise any. */
    private List<RequestRecord> candidates(Model.Step step) {
        Txn txn = step.txn();
        if (txn == null) {
            return List.of();
        }
        List<RequestRecord> inTurn = new ArrayList<>();
        List<RequestRecord> any = new ArrayList<>();
        for (ConnectionHistory connection : conversations) {
            for (RequestRecord request : connection.writesWith(txn.cxid())) {
                if (request.step == null && fits(request, step)) {
                    (request.number > lastMatched ? inTurn : any).add(request);
                }
            }
        }
        return inTurn.isEmpty() ? any : inTurn;
    }

    private static boolean fits(RequestRecord request, Model.Step step) {
        Txn txn = step.txn();
        if (txn == null || request.xid != txn.cxid() || !request.isWrite() || wasRefused(request)) {
            return false;
        }
        if (txn.body() instanceof Txn.CloseSession) {
            return request.request instanceof Request.CloseSession; // another invariant checks which znodes are deleted
        }
        Txn.Body expected = expected(request, step.before());
        return expected != null && same(expected, txn);
    }

    private static boolean wasRefused(RequestRecord request) {
        return request.header != null && !request.succeeded();
    }

    private static Txn.@Nullable Body expected(RequestRecord request, State before) {
        return ExpectedOutcome.expect(before, request).txn();
    }

    private static boolean same(Txn.Body expected, Txn actual) {
        Txn other = new Txn(actual.zxid(), actual.timeMillis(), actual.sessionId(), actual.cxid(), expected);
        return Arrays.equals(TxnCodec.encode(other), TxnCodec.encode(actual));
    }
}
