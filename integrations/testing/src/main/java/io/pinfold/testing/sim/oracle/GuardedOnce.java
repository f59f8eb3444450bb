package io.pinfold.testing.sim.oracle;

import io.pinfold.server.tree.Txn;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A guarded creation takes effect exactly once if the program got a success, and never twice. */
final class GuardedOnce implements Invariant {
    private static final String GUARDED = "guarded:";

    private final Map<String, Integer> created = new HashMap<>();
    private final Set<String> refused = new HashSet<>();

    @Override
    public void onEvent(SimEvent event, History history) {
        if (event instanceof SimEvent.CreationReported claimed) {
            int times = created.getOrDefault(claimed.token(), 0);
            if (claimed.made() != (times == 1)) {
                throw violation(claimed.token() + " was reported as " + (claimed.made() ? "" : "not ")
                        + "created, but it was created " + times + " times");
            }
            if (!claimed.made()) {
                refused.add(claimed.token());
            }
        }
        Model.Step step = history.newStep();
        Txn txn = step == null ? null : step.txn();
        if (txn == null) {
            return;
        }
        for (Txn.Body op : txn.body() instanceof Txn.Multi multi ? multi.ops() : List.of(txn.body())) {
            if (op instanceof Txn.Create create && create.data() != null) {
                count(new String(create.data(), StandardCharsets.UTF_8), create.path());
            }
        }
    }

    private void count(String token, String path) {
        if (!token.startsWith(GUARDED)) {
            return;
        }
        if (created.merge(token, 1, Integer::sum) > 1) {
            throw violation(token + " was created again as " + path);
        }
        if (refused.contains(token)) {
            throw violation(token + " was created as " + path + " after it was reported as not created");
        }
    }
}
