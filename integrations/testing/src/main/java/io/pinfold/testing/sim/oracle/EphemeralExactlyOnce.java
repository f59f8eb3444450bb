package io.pinfold.testing.sim.oracle;

import io.pinfold.server.tree.Txn;
import java.util.TreeSet;

/** The end of a session deletes exactly its ephemeral znodes, and no ephemeral znode is created for an ended session. */
final class EphemeralExactlyOnce implements Invariant {
    @Override
    public void onEvent(SimEvent event, History history) {
        Model.Step step = history.newStep();
        Txn txn = step == null ? null : step.txn();
        if (step == null || txn == null || !(txn.body() instanceof Txn.CloseSession close)) {
            return;
        }
        TreeSet<String> expected = new TreeSet<>(step.before().ephemerals(txn.sessionId()));
        if (!expected.equals(new TreeSet<>(close.ephemerals()))
                || expected.size() != close.ephemerals().size()) {
            throw violation("session 0x" + Long.toHexString(txn.sessionId()) + " ends with " + close.ephemerals()
                    + " instead of " + expected);
        }
    }

    @Override
    public void end(long atNanos, History history) {
        State last = history.model().last();
        last.nodes.forEach((path, node) -> {
            if (node.owner != 0 && !last.sessions.containsKey(node.owner)) {
                throw violation(path + " belongs to session 0x" + Long.toHexString(node.owner) + ", which has ended");
            }
        });
    }
}
