package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.scene.OnServers;
import io.pinfold.testing.scene.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Processes with the current library and with Curator pass the same double barrier, round after
 * round. In turn, each library is last to enter and each is last to leave. The seed chooses the others, and the fault.
 */
@Tag("long")
@OnServers({Servers.Kind.ENSEMBLE, Servers.Kind.APACHE_ZOOKEEPER})
class DoubleBarrierBesideCuratorInteropTest extends RecipeScene {
    private static final long SEED = Long.getLong("pinfold.seed", 1);
    private static final int ROUNDS_PER_PAIR = 8;
    private static final int MAX_REQUESTS = 16;

    private enum Library {
        CURRENT,
        CURATOR
    }

    /** A process that has begun to enter. Closing its client ends its session. */
    private record Party(Library library, CompletableFuture<DoubleBarrierEntry> entered, AutoCloseable client) {}

    private final Random random = new Random(SEED);
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void stopThreads() {
        threads.shutdownNow();
    }

    @Test
    void processesEnterAndLeaveTogetherAndLeaveNothingBehind() throws Exception {
        for (int round = 0; round < ROUNDS_PER_PAIR; round++) {
            for (Library entersLast : Library.values()) {
                for (Library leavesLast : Library.values()) {
                    try {
                        pass(entersLast, leavesLast);
                    } catch (Exception | AssertionError e) {
                        throw new AssertionError(
                                "Round " + round + " of " + entersLast + " and " + leavesLast + ", seed " + SEED, e);
                    }
                }
            }
        }
    }

    private void pass(Library entersLast, Library leavesLast) throws Exception {
        List<Library> libraries = new ArrayList<>(List.of(leavesLast));
        for (int more = random.nextInt(4); more > 0; more--) {
            libraries.add(List.of(Library.values()).get(random.nextInt(Library.values().length)));
        }
        int size = libraries.size() + 1;
        int disturbed = random.nextInt(size);
        List<Party> parties = new ArrayList<>();
        for (Library library : libraries) {
            parties.add(arrive(library, size, parties.size() == disturbed));
        }
        awaitChildren(path, size - 1);
        parties.forEach(party -> assertFalse(party.entered().isDone(), party.library() + " entered early"));
        parties.add(arrive(entersLast, size, parties.size() == disturbed));
        for (Party party : parties) {
            get(party.entered()); // Curator may wait for ever if others leave before it has counted them
        }

        Collections.shuffle(parties.subList(1, size), random);
        leave(parties.get(0), parties.subList(1, size));

        awaitChildren(path, 0);
        network.loseNothing();
        for (Party party : parties) {
            party.client().close();
        }
    }

    private void leave(Party last, List<Party> others) throws Exception {
        List<CompletableFuture<Void>> exits = new ArrayList<>();
        for (Party party : others) {
            exits.add(get(party.entered()).leaveAsync());
        }
        // Only the last process remains, and the one whose name comes first.
        eventually(() -> other.children(path).stream()
                        .filter(name -> !name.equals("ready"))
                        .count()
                <= 2);
        for (int i = 0; i < others.size(); i++) {
            Library library = others.get(i).library();
            // Curator leaves while one other process remains.
            assertFalse(library != Library.CURATOR && exits.get(i).isDone(), library + " left early");
        }
        if (random.nextInt(4) == 0) {
            network.loseNothing(); // the end of the session must reach the server
            last.client().close();
        } else {
            exits.add(get(last.entered()).leaveAsync());
        }
        for (CompletableFuture<Void> exit : exits) {
            get(exit);
        }
    }

    /** Curator's barrier fails after a lost connection, so only the other libraries are disturbed. */
    private Party arrive(Library library, int size, boolean isDisturbed) throws Exception {
        if (library == Library.CURATOR) {
            return arriveWithCurator(size);
        }
        PinfoldClient own = open(PinfoldClient.builder(isDisturbed ? network.connectString() : "127.0.0.1:" + port)
                .sessionTimeout(SESSION)
                .build());
        own.awaitConnected(Duration.ofMinutes(1));
        if (isDisturbed) {
            int request = 1 + random.nextInt(MAX_REQUESTS);
            var _ = random.nextBoolean()
                    ? network.loseReply(own.session().id(), OpType.ANY, request)
                    : network.loseRequest(own.session().id(), OpType.ANY, request);
        }
        return new Party(library, DistributedDoubleBarrier.at(own, path, size).enterAsync(), own);
    }

    private Party arriveWithCurator(int size) {
        CuratorFramework curator =
                open(CuratorFrameworkFactory.newClient("127.0.0.1:" + port, 30_000, 30_000, new RetryForever(50)));
        curator.start();
        var barrier = new org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier(curator, path, size);
        DoubleBarrierEntry entry = () -> inThread(() -> {
            barrier.leave();
            return null;
        });
        return new Party(
                Library.CURATOR,
                inThread(() -> {
                    barrier.enter();
                    return entry;
                }),
                curator);
    }

    private <T> CompletableFuture<T> inThread(Callable<T> call) {
        CompletableFuture<T> result = new CompletableFuture<>();
        threads.execute(() -> {
            try {
                result.complete(call.call());
            } catch (Exception e) { // Curator declares no narrower type
                result.completeExceptionally(e);
            }
        });
        return result;
    }
}
