package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalancedPartitionsTest {
    private static final Duration SETTLED = Duration.ofSeconds(5);
    private static final Set<String> SHARDS = names("shard-", 8);
    private static final Set<String> WORKERS = names("worker-", 4);

    private static Set<String> names(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void sharesDifferByAtMostOne() {
        assertEquals(Map.of(), BalancedShares.owners(SHARDS, Set.of()));
        for (int size = 1; size <= 9; size++) {
            for (int count = 0; count <= 30; count++) {
                Set<String> members = names("m", size);
                Map<String, String> owners = BalancedShares.owners(names("r", count), members);
                var shares = members.stream()
                        .mapToInt(member -> Collections.frequency(owners.values(), member))
                        .summaryStatistics();
                assertEquals(count, shares.getSum());
                assertTrue(shares.getMax() - shares.getMin() <= 1, owners::toString);
            }
        }
    }

    @Test
    void newMemberMovesAtMostTwiceTheMinimumOnAverage() {
        long moved = 0;
        long minimum = 0;
        for (int size = 1; size <= 10; size++) {
            Map<String, String> before = BalancedShares.owners(names("r", 64), names("m", size));
            Map<String, String> after = BalancedShares.owners(names("r", 64), names("m", size + 1));
            moved += after.entrySet().stream()
                    .filter(owner -> !before.entrySet().contains(owner))
                    .count();
            minimum += 64 / (size + 1);
        }
        assertTrue(moved <= 2 * minimum, moved + " instead of " + minimum);
    }

    /** Members of different releases must compute the same owners if they announce the same. */
    @Test
    void firstVersionNeverChanges() {
        assertEquals(
                "balanced-1 cdad95462a768579", BalancedShares.announcement(Set.copyOf(SHARDS), Duration.ofSeconds(1)));
        assertEquals(
                "30322054405034634156154105661121562326",
                String.join("", new TreeMap<>(BalancedShares.owners(names("r", 38), names("", 7))).values()));
    }

    private static Partitioner.Builder builder(PinfoldClient client) {
        return Partitioner.builder(client, "/shards").resources(SHARDS);
    }

    private static List<Partitioner> joinAll(PinfoldClient client) throws InterruptedException {
        List<Partitioner> members = new ArrayList<>();
        for (String id : WORKERS) {
            members.add(builder(client).balanced().join(id));
        }
        return members;
    }

    private static List<Integer> shares(List<Partitioner> members) {
        return members.stream().map(member -> member.owned().size()).toList();
    }

    private static void assertDefaultDistribution(List<Partitioner> members) {
        assertNotEquals(List.of(2, 2, 2, 2), shares(members));
        for (Partitioner member : members) {
            for (String shard : SHARDS) {
                assertEquals(
                        Rendezvous.ownerOf(shard, WORKERS).orElseThrow().equals(member.id()),
                        member.owned().contains(shard),
                        members::toString);
            }
        }
    }

    @SimulatedTest
    void membersBalanceOnlyWhileAllSettingsAgree(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<Partitioner> members = joinAll(client);
        for (Partitioner.Builder different : List.of(
                builder(client),
                builder(client).balanced().resources(names("shard-", 12)),
                builder(client).balanced().settleFor(Duration.ofSeconds(2)))) {
            members.get(0).close();
            members.set(0, different.join("worker-0", SETTLED));
            ensemble.advance(SETTLED);
            assertDefaultDistribution(members);

            members.get(0).close();
            members.set(0, builder(client).balanced().join("worker-0", SETTLED));
            ensemble.advance(SETTLED);
            assertEquals(List.of(2, 2, 2, 2), shares(members));
        }
    }

    @SimulatedTest
    void membersBalanceOnlyWhenTheGroupHasSettled(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<Partitioner> members = joinAll(client);
        ensemble.advance(SETTLED);
        for (int restart = 0; restart < 30; restart++) {
            try (Partitioner crashing = builder(client).balanced().join("crashing", SETTLED)) {
                ensemble.advance(Duration.ofMillis(500));
            }
        }
        assertDefaultDistribution(members);

        ensemble.advance(SETTLED);
        assertEquals(List.of(2, 2, 2, 2), shares(members));
    }
}
