package io.pinfold.runner;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.Migrations;
import io.pinfold.framework.Codec;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.shutdown.ActiveWork;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.queue.WorkQueue;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Closing a client does not overtake an asynchronous change of a recipe, although most of them need several requests. */
class ChangeBeforeCloseTest {
    private interface Call {
        CompletableFuture<?> begin(PinfoldClient client, String path) throws Exception;
    }

    private record Change(String name, Call call) {}

    private static final Map<String, byte[]> SETTINGS = Map.of("key", new byte[] {1});

    private static final List<Change> CHANGES = List.of(
            new Change(
                    "add", (client, path) -> DistributedCounter.at(client, path).addAsync(1)),
            new Change(
                    "update",
                    (client, path) ->
                            AtomicValue.at(client, path, Codec.TEXT, "").updateAsync(_ -> "new")),
            new Change("publish", (client, path) -> ConfigTree.at(client, path).publishAsync(SETTINGS)),
            new Change(
                    "undo",
                    (client, path) ->
                            ConfigTree.at(client, path).publish(SETTINGS).undoAsync()),
            new Change(
                    "updateKey",
                    (client, path) -> ConfigTree.at(client, path).updateAsync("key", Codec.TEXT, "", _ -> "new")),
            new Change("setKey", ChangeBeforeCloseTest::setKey),
            new Change(
                    "migrate",
                    (client, path) -> Migrations.at(client, path)
                            .step("first", List.of(Op.create(path + "-made", null)))
                            .runAsync()),
            new Change(
                    "resize",
                    (client, path) -> DistributedSemaphore.at(client, path).resizeAsync(3)),
            new Change(
                    "lower",
                    (client, path) -> DistributedBarrier.at(client, path).lowerAsync()),
            new Change("raise", ChangeBeforeCloseTest::raise),
            new Change(
                    "countDown",
                    (client, path) -> DistributedLatch.open(client, path, 2).countDownAsync("step")),
            new Change("cancel", ChangeBeforeCloseTest::cancel),
            new Change("reject", ChangeBeforeCloseTest::reject));

    @SimulatedTest(members = 1)
    void changeTakesEffect(SimulatedEnsemble ensemble) {
        assertAll(CHANGES.stream().map(change -> () -> {
            CompletableFuture<?> result;
            try (PinfoldClient client = ensemble.client(change.name())) {
                result = begin(change, client);
            }
            assertEquals(
                    "done",
                    ensemble.await(result.handle((_, failure) -> failure == null ? "done" : failure)),
                    change.name());
        }));
    }

    /** Otherwise a stage that closes the client would wait for its own thread. */
    @SimulatedTest(members = 1)
    void waitHasEndedWhenTheCallersStagesRun(SimulatedEnsemble ensemble) {
        assertAll(CHANGES.stream().map(change -> () -> {
            PinfoldClient client = ensemble.client(change.name());
            ActiveWork work = LeaseRunner.shutdown(client.runtime()).work();
            CompletableFuture<Boolean> isIdle =
                    begin(change, client).thenApply(_ -> work.without(_ -> true).isDone());
            assertTrue(ensemble.await(isIdle), change.name());
        }));
    }

    private static CompletableFuture<?> begin(Change change, PinfoldClient client) throws Exception {
        return change.call().begin(client, "/" + change.name() + "/recipe");
    }

    private static CompletableFuture<?> setKey(PinfoldClient client, String path) {
        ConfigTree tree = ConfigTree.at(client, path);
        var _ = tree.publish(SETTINGS);
        return tree.setAsync("key", Codec.TEXT, "new", 0);
    }

    private static CompletableFuture<?> raise(PinfoldClient client, String path) {
        DistributedBarrier barrier = DistributedBarrier.at(client, path);
        var _ = barrier.lower();
        return barrier.raiseAsync();
    }

    private static CompletableFuture<?> cancel(PinfoldClient client, String path) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, path, Codec.TEXT);
        return queue.cancelAsync(queue.put("order").id());
    }

    private static CompletableFuture<?> reject(PinfoldClient client, String path) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, path, Codec.TEXT);
        queue.put("order");
        return queue.take().rejectAsync("broken");
    }
}
