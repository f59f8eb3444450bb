package io.pinfold.server.engine;

import io.pinfold.server.consensus.Replica;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.tree.DataTree;

/** What the parts of one {@link Engine} share for as long as it runs. Confined to the node loop. */
record EngineContext(
        EngineOptions options, Effects effects, Replica replica, DataTree tree, Latencies latencies, Limits limits) {

    /** {@return whether a ZooKeeper ensemble decides, which the engine takes for another member without an address} */
    boolean followsZooKeeper() {
        return replica.membership().members().stream()
                .anyMatch(member ->
                        member.id() != options.memberId() && member.host().isEmpty());
    }
}
