package io.pinfold.testing.sim.oracle;

import io.pinfold.server.tree.Txn;
import java.util.HashMap;
import java.util.Map;

/**
 * No client gets a session back that has lost ephemeral znodes because it is over, whichever member it asks, and whoever leads.
 */
final class EndedSessionStaysEnded implements Invariant {
    /** When the first transaction was committed that ended each session. */
    private final Map<Long, Long> over = new HashMap<>();

    @Override
    public void onEvent(SimEvent event, History history) {
        Model.Step step = history.newStep();
        Txn txn = step == null ? null : step.txn();
        if (txn != null && (txn.beginsEnd() || txn.body() instanceof Txn.CloseSession)) {
            over.putIfAbsent(txn.sessionId(), event.atNanos());
        }
        if (event instanceof SimEvent.HandshakeAnswered answered) {
            ConnectionHistory connection = history.conversation(answered.connection());
            Long since = over.get(connection.session);
            if (connection.welcomed && since != null && since < connection.greetedNanos) {
                throw violation("session 0x" + Long.toHexString(connection.session)
                        + " was over, and is back on connection " + connection.connection);
            }
        }
    }
}
