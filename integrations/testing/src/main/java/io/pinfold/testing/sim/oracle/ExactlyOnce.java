package io.pinfold.testing.sim.oracle;

import io.pinfold.server.tree.Txn;

/**
 * A successful request changed the state exactly once, a refused request never did, and every change belongs to a
 * request.
 */
final class ExactlyOnce implements Invariant {
    @Override
    public void onEvent(SimEvent event, History history) {
        RequestRecord request = history.answered();
        if (request != null && request.isWrite()) {
            answered(request);
        }
        Model.Step step = history.newStep();
        Txn txn = step == null ? null : step.txn();
        if (txn == null || txn.sessionId() == 0 || step == null) {
            return;
        }
        SessionHistory session = history.session(txn.sessionId());
        if (session != null
                && !session.conversations.isEmpty()
                && !session.isWild()
                && session.unexplained().contains(step)) {
            throw violation("no request, or no further request, asked for " + txn);
        }
    }

    private void answered(RequestRecord request) {
        if (request.succeeded() && request.step == null && request.isChange() && !request.connectionHistory.wild) {
            throw violation(request + " was answered with success at 0x"
                    + Long.toHexString(request.header == null ? 0 : request.header.zxid())
                    + ", but that change belongs to another request");
        }
        if (!request.succeeded() && request.step != null) {
            throw violation(request + " was answered with " + request.error() + ", but happened");
        }
    }
}
