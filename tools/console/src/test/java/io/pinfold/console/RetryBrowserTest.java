package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.framework.Codec;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.QueuedItem;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The buttons that retry dead letters. */
class RetryBrowserTest extends BrowserScene {
    private static final String ONE = "Retry the first one";
    private static final String ALL = "Retry all dead letters";

    private static void reject(WorkQueue<String> queue, String item, PutOptions options) throws InterruptedException {
        queue.put(item, options);
        queue.take().reject("reason of " + item);
    }

    private static List<String> items(WorkQueue<String> queue) {
        return queue.list().map(QueuedItem::item).toList();
    }

    @Test
    void letterThatFailsAgainCanBeRetriedAgain() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.builder(client, "/failing", Codec.TEXT)
                .maxDeliveries(1)
                .build()) {
            int[] attempts = {0};
            queue.consume(1, _ -> {
                throw new IOException("attempt " + ++attempts[0]);
            });
            queue.put("letter");
            open("queues?path=/failing");

            int attempt = 1;
            for (String title : List.of(ONE, ALL, ONE)) {
                awaitText("aside", "attempt " + attempt++);
                click(title);
            }
            awaitText("aside", "attempt 4");
        }
    }

    @Test
    void letterMovesIntoAQueueAboveTheDefaultCapacity() throws Exception {
        try (WorkQueue<String> queue =
                WorkQueue.builder(client, "/large", Codec.TEXT).maxItems(0).build()) {
            reject(queue, "letter", PutOptions.DEFAULT);
            for (int i = 0; i < 21; i++) {
                queue.putAll(Collections.nCopies(500, "item"));
            }
            open("queues?path=/large");

            click(ONE);

            awaitText("aside", "1 dead letter was put back, and 0 remain.");
            assertEquals(10_501, queue.size());
        }
    }

    /** The page lists the first bucket, whereas a consumer would take the urgent letter of the second. */
    @Test
    void shownLetterMovesWhateverThePriorityOfLaterOnes() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/urgent", Codec.TEXT)) {
            reject(queue, "shown", PutOptions.DEFAULT);
            queue.deadLetters().putAll(Collections.nCopies(1_000, "other"));
            reject(queue, "urgent", PutOptions.DEFAULT.withPriority(1));
            open("queues?path=/urgent");
            awaitText("aside .failures td.error", "reason of shown");

            click(ONE);

            awaitText("aside", "1 dead letter was put back, and 1,001 remain.");
            assertEquals(List.of("shown"), items(queue));
        }
    }

    @Test
    void heldLetterIsSkippedAndCounted() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/held", Codec.TEXT)) {
            for (String item : List.of("a", "b", "c", "d")) {
                reject(queue, item, PutOptions.DEFAULT);
            }
            Delivery<String> held = queue.deadLetters().take();
            assertEquals("a", held.item());
            open("queues?path=/held");
            awaitText("aside", "reason of d");

            click(ONE);
            awaitText("aside", "1 dead letter was put back, and 3 remain.");
            assertEquals(List.of("b"), items(queue));
            awaitText("aside .failures", "held by");
            click(ALL);
            awaitText("aside", "2 dead letters were put back, and 1 remains. A letter remains if a client holds it");
            click(ONE);
            awaitText("aside", "nothing was put back, and 1 dead letter remains");

            held.close();
            awaitNoText("aside .failures", "held by");
            click(ONE);
            awaitText("aside", "1 dead letter was put back, and 0 remain.");
        }
    }
}
