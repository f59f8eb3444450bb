package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.engine.EngineHarness.Client;
import io.pinfold.server.tree.DataTree;
import io.pinfold.server.tree.Limit;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated workloads on a server whose limit for watches is exactly what they need. Clients have too many watches for the reserve. */
@Tag("slow")
class WatchChargesTest {
    private static final int MANY = 65;

    private final EngineHarness harness = new EngineHarness(new DataTree(), 1, EngineHarness.options(40));
    private final Client writer = harness.session();

    static LongStream seeds() {
        return new Random(Long.getLong("pinfold.seed", 1)).longs(20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void sharedPathsAreChargedOnceAndCanBeWatchedAgainAtTheLimit(long seed) {
        Random random = new Random(seed);
        List<String> paths = paths(random, "/shared", MANY + random.nextInt(30));
        List<Client> caches = sessions(random.nextInt(2, 8));
        int needed = caches.size() * paths.size() + weightOfCharacters(paths);
        limitTo(needed);
        caches.forEach(cache -> assertEquals(0, refusalsOfWatching(cache, paths)));

        for (int round = 0; !caches.isEmpty(); round++) {
            for (String path : paths) {
                if (round % 2 == 0) {
                    writer.create(path);
                } else {
                    writer.send(new Request.Delete(path, -1));
                }
                harness.settle();
                assertTrue(used() <= needed + needed / 16);
            }
            // One cache sets its watches again and leaves, and a stranger takes all the room that is free then.
            Client leaving = caches.remove(random.nextInt(caches.size()));
            assertEquals(0, refusalsOfWatching(leaving, paths));
            leaving.disconnect();
            takeAllRoom(round);
            for (Client cache : caches) {
                Collections.shuffle(paths, random);
                assertEquals(0, refusalsOfWatching(cache, paths));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void clientsThatRestoreSharedPathsNeedNoMoreRoomThanBefore(long seed) {
        Random random = new Random(seed);
        List<String> paths = paths(random, "/shared", MANY);
        List<Client> caches = sessions(random.nextInt(2, 8));
        int needed = caches.size() * paths.size() + weightOfCharacters(paths);
        limitTo(needed);

        // The watches on missing znodes fire at once.
        int missing = random.nextInt(MANY);
        for (Client cache : caches) {
            cache.send(
                    -8, new Request.SetWatches(0, paths.subList(0, missing), paths.subList(missing, MANY), List.of()));
            harness.settle();
            assertEquals("-8 0", cache.received().get(missing));
        }

        assertEquals(needed, used());
        caches.forEach(cache -> assertEquals(0, refusalsOfWatching(cache, paths)));
        assertEquals(needed, used());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void workersThatMoveOnToOtherPathsReuseTheirRoom(long seed) {
        Random random = new Random(seed);
        List<Client> workers = sessions(random.nextInt(1, 4));
        String padding = "x".repeat(random.nextInt(700));
        int pathWeight = weightOfCharacters(List.of("/100-100" + padding));
        // While the first worker has moved on and the last one has not, both sets of paths are needed.
        limitTo(MANY * (workers.size() + Math.min(2, workers.size()) * pathWeight));

        for (int batch = 100; batch < 105; batch++) {
            String prefix = "/" + batch + "-";
            List<String> tasks = IntStream.range(100, 100 + MANY)
                    .mapToObj(task -> prefix + task + padding)
                    .toList();
            workers.forEach(worker -> assertEquals(0, refusalsOfWatching(worker, tasks)));
            tasks.forEach(this::fire);
        }
    }

    /** The sizing table derives its rates from this. No client reuses its room here. */
    @ParameterizedTest
    @MethodSource("seeds")
    void limitAdmitsTwoMinutesOfShortLivedWatches(long seed) {
        Random random = new Random(seed);
        int perStep = MANY + random.nextInt(20);
        int stepSeconds = 5;
        limitTo(perStep * 120 / stepSeconds);
        List<Client> clients = new ArrayList<>(List.of(writer));

        for (int step = 0; step < 40; step++) {
            Client client = harness.session();
            clients.add(client);
            String prefix = "/" + step + "-";
            List<String> tasks =
                    IntStream.range(0, perStep).mapToObj(task -> prefix + task).toList();
            assertEquals(0, refusalsOfWatching(client, tasks), "in step " + step);
            tasks.forEach(this::fire);
            harness.at(harness.nowMillis + stepSeconds * 1_000L);
            clients.forEach(one -> one.send(-2, new Request.Exists("/", false))); // unnumbered, like a ping
            harness.settle();
        }
    }

    private void limitTo(int watches) {
        harness.engine.share(new SharedMemory(Limits.UNLIMITED, 0, 300, watches, 0, 300, 300, false, 0));
    }

    private long used() {
        return harness.engine.inspect().use(Limit.WATCHES).used();
    }

    private List<Client> sessions(int count) {
        return new ArrayList<>(Stream.generate(harness::session).limit(count).toList());
    }

    private static List<String> paths(Random random, String prefix, int count) {
        return new ArrayList<>(IntStream.range(0, count)
                .mapToObj(i -> prefix + i + "x".repeat(random.nextInt(900)))
                .toList());
    }

    private static int weightOfCharacters(List<String> paths) {
        return paths.stream().mapToInt(path -> path.length() / 100).sum();
    }

    private void fire(String path) {
        writer.create(path);
        harness.settle();
    }

    private void takeAllRoom(int round) {
        Client stranger = harness.session();
        int i = 0;
        while (refusalsOfWatching(stranger, List.of("/stranger" + round + "-" + i)) == 0) {
            i++;
        }
    }

    private long refusalsOfWatching(Client client, List<String> paths) {
        client.received();
        for (String path : paths) {
            client.send(new Request.Exists(path, true));
            harness.settle();
        }
        List<String> replies = client.received();
        assertEquals(paths.size(), replies.size());
        return replies.stream().filter(reply -> reply.endsWith(" -7")).count();
    }
}
