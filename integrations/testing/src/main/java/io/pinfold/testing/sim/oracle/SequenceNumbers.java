package io.pinfold.testing.sim.oracle;

import io.pinfold.ZnodePath;
import io.pinfold.server.tree.Txn;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Each child of a znode gets the next number, whatever was deleted before. */
final class SequenceNumbers implements Invariant {
    private record Parent(String path, long czxid) {}

    private final Map<Parent, Long> numbers = new HashMap<>();

    @Override
    public void onEvent(SimEvent event, History history) {
        Model.Step step = history.newStep();
        Txn txn = step == null ? null : step.txn();
        if (step == null || txn == null) {
            return;
        }
        List<Txn.Body> ops = txn.body() instanceof Txn.Multi multi ? multi.ops() : List.of(txn.body());
        for (Txn.Body op : ops) {
            if (op instanceof Txn.Create create) {
                String path = ZnodePath.parent(create.path());
                ModelNode node = step.after().node(path);
                long number = numbers.merge(new Parent(path, node == null ? txn.zxid() : node.czxid), 1L, Long::sum);
                if (number != create.parentCreated()) {
                    throw violation(create.path() + " was created as child " + create.parentCreated() + " instead of "
                            + number);
                }
            }
        }
    }
}
