package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.RecipeClient;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Simulated workers that share shards, with a record of who owns what. Their partitioners may be of any release. */
final class PartitionFleet {
    static final int SETTLING_SECONDS = 30;
    private static final List<String> SHARDS =
            IntStream.range(0, 32).mapToObj(i -> "shard-" + i).toList();

    private final SimulatedEnsemble ensemble;
    private final PinfoldClient client;
    private final boolean isBalanced;
    private final Deque<AutoCloseable> workers = new ArrayDeque<>();
    private final Map<String, String> owners = new HashMap<>();
    private final Map<String, String> lastOwners = new HashMap<>();
    private final Map<String, Duration> idleSince = new HashMap<>();
    private final List<String> overlaps = new ArrayList<>();
    private long longestIdleSeconds;
    private int moves;

    /** Starts workers of a class, and lets them settle. */
    PartitionFleet(SimulatedEnsemble ensemble, Class<?> type, int size, boolean isBalanced) throws Exception {
        this.ensemble = ensemble;
        this.client = ensemble.client("workers");
        this.isBalanced = isBalanced;
        for (int i = 0; i < size; i++) {
            start(type, "worker-" + i, 0);
        }
        settle();
    }

    /** Starts a worker, and then lets some time pass. */
    void start(Class<?> type, String name, int seconds) throws Exception {
        Object builder =
                type.getMethod("builder", RecipeClient.class, String.class).invoke(null, client, "/shards");
        Consumer<Partition> onAssigned = shard -> assigned(shard.resource(), name);
        Consumer<Partition> onRevoking = shard -> {
            owners.remove(shard.resource());
            idleSince.put(shard.resource(), ensemble.elapsed());
        };
        Class<?> options = builder.getClass();
        options.getMethod("resources", Collection.class).invoke(builder, SHARDS);
        options.getMethod("settleFor", Duration.class).invoke(builder, Duration.ofSeconds(SETTLING_SECONDS));
        options.getMethod("onAssigned", Consumer.class).invoke(builder, onAssigned);
        options.getMethod("onRevoking", Consumer.class).invoke(builder, onRevoking);
        if (isBalanced) {
            options.getMethod("balanced").invoke(builder);
        }
        workers.add((AutoCloseable) options.getMethod("join", String.class).invoke(builder, name));
        ensemble.advance(Duration.ofSeconds(seconds));
    }

    /** Stops the oldest worker, and then lets some time pass. */
    void stopOldest(int seconds) throws Exception {
        workers.remove().close();
        ensemble.advance(Duration.ofSeconds(seconds));
    }

    private void assigned(String shard, String worker) {
        if (owners.put(shard, worker) != null) {
            overlaps.add(shard);
        }
        String previous = lastOwners.put(shard, worker);
        if (previous != null && !previous.equals(worker)) {
            moves++;
        }
        Duration now = ensemble.elapsed();
        longestIdleSeconds = Math.max(
                longestIdleSeconds,
                now.minus(idleSince.getOrDefault(shard, now)).toSeconds());
    }

    /** Requires that no shard has had two owners, and that the settled group has its regular shares and no other requests. */
    void settle() throws InterruptedException {
        ensemble.advance(Duration.ofSeconds(SETTLING_SECONDS + 5));
        Set<String> members = Set.copyOf(client.children("/shards/members"));
        Map<String, String> balanced = BalancedShares.owners(Set.copyOf(SHARDS), members);
        assertEquals(List.of(), overlaps);
        for (String shard : SHARDS) {
            assertEquals(
                    isBalanced
                            ? balanced.get(shard)
                            : Rendezvous.ownerOf(shard, members).orElseThrow(),
                    owners.get(shard),
                    shard);
            assertEquals(1, client.children("/shards/resources/" + shard).size(), shard);
        }
    }

    long longestIdleSeconds() {
        return longestIdleSeconds;
    }

    int moves() {
        return moves;
    }
}
