package io.pinfold.server.learner;

import io.pinfold.server.engine.Engine;
import io.pinfold.server.engine.LimitUse;
import io.pinfold.server.move.LiveMove;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether applications would keep working if this server took over now. While ZooKeeper decides, its settings and its heap apply
 * to their writes, so nobody would notice before it is gone. Clients are assumed to spread evenly over the new servers. Used by one thread
 * at a time.
 */
final class Preflight {
    private static final int MAX_PERCENT_USED = 90;
    private static final double MEGABYTE = 1 << 20;
    private static final int ASK_MILLIS = 2_000;
    /** ZooKeeper blocks its watches while it counts them. */
    private static final long COUNT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LearnerEnvironment node;
    private final DataTree tree;
    private final LiveMove.Settings settings;
    private long nextCountNanos;
    /** The watches of this server, and its share of ZooKeeper's. Both are of the same moment, so a client that moves counts once. */
    private long expectedWatches;

    private List<String> uncountedServers = List.of();

    Preflight(LearnerEnvironment node, DataTree tree, LiveMove.Settings settings) {
        this.node = node;
        this.tree = tree;
        this.settings = settings;
        this.nextCountNanos = node.nanoTime();
    }

    /** {@return what prevents a takeover, and what else the operator should know} Blocks. */
    LiveMove.Differences check() {
        List<String> blocking = new ArrayList<>();
        List<String> harmless = new ArrayList<>();
        try {
            Map<String, String> old =
                    Objects.requireNonNull(settings.followed()).get();
            LiveMove.Differences differences = settings.differences().apply(old);
            blocking.addAll(differences.blocking());
            harmless.addAll(differences.harmless());
            if (node.nanoTime() - nextCountNanos >= 0) {
                countWatches(OldEnsemble.of(old));
            }
        } catch (IOException | IllegalArgumentException e) {
            blocking.add("the file of pinfold.follow cannot be read: " + e.getMessage());
        }
        blocking.addAll(node.call(this::obstacles));
        if (!uncountedServers.isEmpty()) {
            harmless.add("the watches on " + String.join(", ", uncountedServers)
                    + " are not counted, because neither mntr nor wchs is answered there");
        }
        return new LiveMove.Differences(List.copyOf(blocking), List.copyOf(harmless));
    }

    private void countWatches(OldEnsemble ensemble) {
        long own = node.call(engine -> engine.inspect().use(Limit.WATCHES).used());
        long old = 0;
        List<String> uncounted = new ArrayList<>();
        for (OldEnsemble.Server server : ensemble.servers()) {
            OptionalLong watches = OldServerProbe.watches(node, server, ASK_MILLIS);
            old += watches.orElse(0);
            if (watches.isEmpty()) {
                uncounted.add("server " + server.id());
            }
        }
        expectedWatches = own + shareOf(old);
        uncountedServers = uncounted;
        nextCountNanos = node.nanoTime() + COUNT_INTERVAL_NANOS;
    }

    /** Runs on the node loop. */
    private List<String> obstacles(Engine engine) {
        List<String> obstacles = new ArrayList<>();
        long dataLimit = engine.limits().dataLimitOf(settings.memberId());
        if (tree.dataSize() > dataLimit / 100 * MAX_PERCENT_USED) {
            obstacles.add(String.format(
                    Locale.ROOT,
                    "the data needs %.1f MB, and the data limit is %.1f MB; give this server a larger heap or pinfold.dataLimit",
                    tree.dataSize() / MEGABYTE,
                    dataLimit / MEGABYTE));
        }
        long sessions = tree.sessions().size();
        require(sessions, engine.inspect().useAsVoter(Limit.SESSIONS), "give it a larger heap", obstacles);
        require(expectedWatches, engine.inspect().useAsVoter(Limit.WATCHES), "give it a larger heap", obstacles);
        require(
                shareOf(sessions),
                engine.inspect().useAsVoter(Limit.CONNECTIONS),
                "raise maxCnxns, the heap or the limit of open files",
                obstacles);
        if (tree.ttlCount() > 0 && !engine.inspect().allowsTtl()) {
            obstacles.add("applications use TTL znodes; set extendedTypesEnabled=true here");
        }
        return obstacles;
    }

    private long shareOf(long total) {
        int servers = Math.max(1, settings.members().size());
        return (total + servers - 1) / servers;
    }

    private static void require(long needed, LimitUse use, String remedy, List<String> obstacles) {
        if (needed * 100 > use.maximum() * MAX_PERCENT_USED) {
            obstacles.add("this server would have " + needed + " " + use.limit().label() + ", and its limit is "
                    + use.maximum() + "; " + remedy);
        }
    }
}
