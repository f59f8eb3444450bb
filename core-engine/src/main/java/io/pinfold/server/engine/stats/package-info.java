/** What the engine measures and records: latencies, sizes, traffic, leaders and recent changes. Begin with {@code Latencies}. */
package io.pinfold.server.engine.stats;
