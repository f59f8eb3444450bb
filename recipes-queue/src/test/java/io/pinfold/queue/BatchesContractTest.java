package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.testing.scene.OnServers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Batches on both servers. See also {@code BatchesTest}. */
@OnServers
class BatchesContractTest extends QueueContract {
    private final List<Integer> sizes = new CopyOnWriteArrayList<>();

    /** The number of a batch's claim depends on how the server counts the earlier claims of its item. */
    @Test
    void itemsThatWereReturnedUnseenShareABatchAndARepeatedOneComesAlone() throws Exception {
        queue.putAll(List.of("failed", "a", "b", "c"));
        Delivery<String> failed = next(theirs);
        Consumption busy = theirs.consumeBatches(1, 10, task -> {}, batch -> {});
        eventually(() -> theirs.inspect().claims().size() == 4);
        busy.close();
        failed.nack();
        awaitNoClaims();

        open(queue.consumeBatches(1, 10, batch -> sizes.add(batch.size())));

        awaitSize(0);
        assertEquals(List.of(1, 3), sizes);
    }

    @Test
    void batchEndsAtAMegabyte() throws Exception {
        for (int i = 0; i < 7; i++) {
            queue.put("x".repeat(300_000));
        }

        open(theirs.consumeBatches(1, 100, batch -> sizes.add(batch.size())));

        awaitSize(0);
        assertEquals(List.of(3, 3, 1), sizes);
    }
}
