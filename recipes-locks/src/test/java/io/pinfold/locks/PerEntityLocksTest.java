package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.testing.scene.OnServers;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the requests for locks on paths that are used only once, such as one lock for each order. */
@OnServers
class PerEntityLocksTest extends RecipeScene {
    private final Queue<ClientObserver.Call> calls = new ConcurrentLinkedQueue<>();
    private PinfoldClient observed;
    private int orders;

    @BeforeEach
    void connectAnObservedClient() {
        ClientObserver observer = new ClientObserver() {
            @Override
            public void called(Call call) {
                calls.add(call);
            }
        };
        observed = open(
                PinfoldClient.builder("127.0.0.1:" + port).observer(observer).build());
    }

    @Test
    void lockOnANewPathNeedsThreeRequestsOfWhichTwoAreWrites() throws Exception {
        List<String> requests = requestsOnANewPath(order -> DistributedLock.at(observed, order));

        assertEquals(3, requests.size(), requests::toString);
        assertEquals(List.of("Multi", "Delete"), writes(requests));
    }

    @Test
    void severalMissingParentsAreCreatedInOneTransaction() throws Exception {
        List<String> requests = requestsOnANewPath(order -> DistributedLock.at(observed, order + "/payment/lock"));

        assertEquals(List.of("Multi", "Delete"), writes(requests));
    }

    @Test
    void readWriteLockNeedsTwoWrites() throws Exception {
        List<String> requests = requestsOnANewPath(
                order -> DistributedReadWriteLock.at(observed, order).write());

        assertEquals(List.of("Multi", "Delete"), writes(requests));
    }

    @Test
    void lockSetNeedsTwoWritesForEachLock() throws Exception {
        List<String> requests = requestsOnANewPath(order -> LockSet.of(observed, order + "/a", order + "/b"));

        assertEquals(List.of("Multi", "Multi", "Delete", "Delete"), writes(requests));
    }

    @Test
    void semaphoreCreatesItsDirectoriesTogetherWithTheirFirstChildren() throws Exception {
        List<String> requests = requestsOnANewPath(order ->
                DistributedSemaphore.builder(observed, order).permits(2).build());

        // The size, the lock node and the permit.
        assertEquals(
                List.of("Create", "Multi", "Multi"),
                writes(requests).stream()
                        .filter(write -> !write.equals("Delete"))
                        .toList());
    }

    @Test
    void reusedPathAmongNewOnesNeedsNoTransaction() throws Exception {
        DistributedLock reused = DistributedLock.at(observed, path + "/reused");
        use(reused);
        requestsOnANewPath(order -> DistributedLock.at(observed, order));

        assertEquals(List.of("Create", "Delete"), writes(use(reused)));
    }

    @Test
    void holderOfAPathThatWasExpectedToBeNewExcludesThisClient() throws Exception {
        requestsOnANewPath(order -> DistributedLock.at(observed, order));
        String order = nextOrder();

        try (Lease theirs = DistributedLock.at(other, order).acquire()) {
            assertFalse(DistributedLock.at(observed, order).tryAcquire().isPresent());
            assertTrue(theirs.isHeld());
        }
    }

    @Test
    void rememberedAncestorThatWasDeletedIsCreatedAgain() throws Exception {
        requestsOnANewPath(order -> DistributedLock.at(observed, order));
        other.deleteRecursively(path);

        assertFalse(use(DistributedLock.at(observed, nextOrder())).isEmpty());
    }

    @Test
    void lostReplyOfTheTransactionLeavesOneLockNode() throws Exception {
        requestsOnANewPath(order -> DistributedLock.at(client, order));
        String order = nextOrder();
        CompletableFuture<Void> lost = network.loseReply(MULTI, 1);

        try (Lease lease = DistributedLock.at(client, order).acquire()) {
            assertTrue(lost.isDone());
            assertEquals(
                    List.of(lease.path()),
                    other.children(order).stream()
                            .map(name -> order + "/" + name)
                            .toList());
            assertEquals(other.get(lease.path()).stat().czxid(), lease.fencingToken());
        }
    }

    /** {@return the requests for one more path, after the client has learned from a few} */
    private List<String> requestsOnANewPath(Function<String, Acquirable<? extends AutoCloseable>> recipe)
            throws Exception {
        for (int i = 0; i < 3; i++) {
            use(recipe.apply(nextOrder()));
        }
        return use(recipe.apply(nextOrder()));
    }

    private String nextOrder() {
        return path + "/order-" + orders++;
    }

    private List<String> use(Acquirable<? extends AutoCloseable> resource) throws Exception {
        calls.clear();
        try (AutoCloseable held = resource.acquire()) {
            observed.sync(path); // the watch on the lock node is requested after the grant
        }
        observed.sync(path); // is answered after the deletions
        return calls.stream()
                .map(ClientObserver.Call::kind)
                .filter(call -> !call.equals("Sync"))
                .toList();
    }

    private static List<String> writes(List<String> requests) {
        return requests.stream().filter(PerEntityLocksTest::isWrite).toList();
    }

    private static boolean isWrite(String kind) {
        return List.of("Create", "Multi", "SetData", "Delete").contains(kind);
    }
}
