package io.pinfold.testing.sim.oracle;

import io.pinfold.wire.Request;

/**
 * The changes of a session take effect in the order of its requests, without gaps on each connection. No change from an
 * old connection takes effect after the session was answered on a new one.
 */
final class FifoClientOrder implements Invariant {
    private static final int GAP_STATES = 256;

    private final boolean fencesConnections;

    /**
     * Creates the invariant.
     *
     * @param fencesConnections whether the second sentence holds; ZooKeeper still commits what its leader had already,
     *     and closes a session whichever connection asks for it
     */
    FifoClientOrder(boolean fencesConnections) {
        this.fencesConnections = fencesConnections;
    }

    @Override
    public void onEvent(SimEvent event, History history) {
        for (SessionHistory.Match match : history.matches()) {
            check(match, history);
        }
    }

    private void check(SessionHistory.Match match, History history) {
        RequestRecord request = match.requestRecord();
        long zxid = match.step().entry().zxid();
        SessionHistory session = history.session(request.connectionHistory.session);
        boolean isLateEnd = !fencesConnections && request.request instanceof Request.CloseSession;
        if (session == null || request.connectionHistory.wild || isLateEnd) {
            return;
        }
        for (ConnectionHistory other : session.conversations) {
            for (RequestRecord later : other.writesAfter(request)) {
                if (later.step != null && later.step.entry().zxid() < zxid) {
                    throw violation(request + " happened after " + later);
                }
            }
            if (fencesConnections
                    && other.place > request.connectionHistory.place
                    && other.firstZxid > 0
                    && other.firstZxid < zxid) {
                throw violation(request + " happened at 0x" + Long.toHexString(zxid)
                        + " when the session had been answered on connection " + other.connection);
            }
        }
        requireNoGap(match, history);
    }

    /** All requests of the same connection in between were refused, or must have been. */
    private void requireNoGap(SessionHistory.Match match, History history) {
        for (RequestRecord earlier : match.requestRecord().connectionHistory.unanswered()) {
            if (earlier.number >= match.requestRecord().number) {
                return;
            }
            if (earlier.isChange() && earlier.step == null && !refusable(earlier, match, history)) {
                throw violation(match.requestRecord() + " happened, but " + earlier + " did not");
            }
        }
    }

    private boolean refusable(RequestRecord request, SessionHistory.Match match, History history) {
        if (history.diskSpaceWasLow() && !(request.request instanceof Request.Delete)) {
            return true;
        }
        if (ExpectedOutcome.expect(match.step().before(), request).txn() == null) {
            return true;
        }
        int looked = 0;
        for (Model.Step step : history.model()
                .between(history.earliest(request), match.step().entry().zxid())) {
            if (++looked > GAP_STATES
                    || ExpectedOutcome.expect(step.before(), request).txn() == null) {
                return true;
            }
        }
        return !history.model().remembers(history.earliest(request));
    }
}
