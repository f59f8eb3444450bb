package io.pinfold.server.engine;

import io.pinfold.server.consensus.Replica;
import io.pinfold.server.engine.stats.Latencies;
import io.pinfold.server.tree.DataTree;

/** What the parts of one {@link Engine} share for as long as it runs. Confined to the node loop. */
record EngineContext(
        EngineOptions options, Effects effects, Replica replica, DataTree tree, Latencies latencies, Limits limits) {}
