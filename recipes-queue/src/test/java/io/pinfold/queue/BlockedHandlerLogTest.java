package io.pinfold.queue;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Handlers of a full queue put follow-up items. */
@Isolated("reads the log")
class BlockedHandlerLogTest {
    private static final List<String> PAGES = List.of("page", "page", "page");

    @RegisterExtension
    final LogLines log = new LogLines(BlockedHandlerLog.class);

    @SimulatedTest(members = 1)
    void deadlockIsLoggedAfterThirtySecondsAndThenOnceAMinute(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = full(builder(client, "/pages"));
        Consumption workers = consume(ensemble, client, queue, page -> queue.put("link"));

        ensemble.advance(ofSeconds(29));
        assertEquals(List.of(), log.all());
        ensemble.advance(ofSeconds(2));
        assertEquals(1, log.all().size());
        ensemble.advance(ofSeconds(58));
        assertEquals(1, log.all().size());
        ensemble.advance(ofSeconds(2));
        assertEquals(2, log.all().size());

        String line = log.all().get(0);
        assertTrue(line.startsWith("queue-handler-blocked path=/pages ") && line.contains("maxItems(0)"), line);
        assertEquals(Optional.empty(), workers.failure());
    }

    @SimulatedTest(members = 1)
    void putWithALongTimeoutIsLoggedInCuratorsFormatToo(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        WorkQueue<String> queue = full(builder(client, "/pages").curator(CuratorQueueKind.PLAIN, "/locks"));
        List<Optional<Receipt>> results = new ArrayList<>();
        consume(ensemble, client, queue, page -> results.add(queue.offer("link", PutOptions.DEFAULT, ofSeconds(45))));

        ensemble.advance(ofSeconds(44));
        assertEquals(1, log.all().size());
        assertEquals(List.of(), results);

        ensemble.advance(ofSeconds(2));
        assertEquals(Optional.empty(), results.get(0));
    }

    @SimulatedTest(members = 1)
    void handlerThatHasLostItsClaimIsStillBlocked(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = full(builder(client, "/pages").handlingTimeout(ofSeconds(10)));
        consume(ensemble, client, queue, page -> queue.put("link"));

        ensemble.advance(ofSeconds(31));

        assertEquals(1, log.all().size());
    }

    @SimulatedTest(members = 1)
    void ordinaryBackpressureIsNotLogged(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> source = full(builder(client, "/pages"));
        WorkQueue<String> target = full(builder(client, "/pages-2"));
        consume(ensemble, client, source, page -> target.put("link"));
        ensemble.start(client, "producer", () -> source.put("page"));

        ensemble.advance(ofSeconds(35));

        assertEquals(List.of(), log.all());
    }

    @SimulatedTest(members = 1)
    void outageIsNotLogged(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("patient", builder -> builder.sessionTimeout(ofSeconds(40)));
        WorkQueue<String> queue = full(builder(client, "/pages"));
        consume(ensemble, client, queue, page -> queue.put("link"));
        ensemble.advance(ofSeconds(20));

        ensemble.faults().isolate(client);
        ensemble.advance(ofSeconds(15));

        assertEquals(List.of(), log.all());
    }

    @SimulatedTest(members = 1)
    void remedyOfTheWarningDrainsTheQueue(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> pages = full(builder(client, "/pages"));
        WorkQueue<String> followUps =
                WorkQueue.builder(client, pages.path(), Codec.TEXT).maxItems(0).build();
        Handler.Throwing<String> crawler = page -> {
            for (String link : linksOf(page.item())) {
                followUps.put(link); // never waits for room
            }
        };
        consume(ensemble, client, pages, crawler);

        ensemble.advance(ofSeconds(5));

        assertEquals(0, pages.size());
        assertEquals(0, pages.deadLetters().size());
    }

    private static List<String> linksOf(String page) {
        return page.equals("page") ? List.of("first link", "second link") : List.of();
    }

    /** The test kit recognizes a hanging test by its wait without a timeout. */
    @Test
    @Tag("slow")
    void simulatedTestThatPutsIntoAFullQueueStillFails() {
        AssertionError hang = assertThrows(
                AssertionError.class,
                () -> SimulatedEnsemble.run(
                        1,
                        1,
                        ensemble ->
                                full(builder(ensemble.client("test"), "/pages")).put("page")));

        assertTrue(hang.getMessage().contains("got no answer"), hang::toString);
    }

    private static Consumption consume(
            SimulatedEnsemble ensemble,
            PinfoldClient client,
            WorkQueue<String> queue,
            Handler.Throwing<String> handler) {
        return queue.consume(2, task -> ensemble.start(client, "handler", task::run), handler);
    }

    private static WorkQueue<String> full(WorkQueueBuilder<String> builder) throws InterruptedException {
        WorkQueue<String> queue = builder.build();
        queue.putAll(PAGES);
        return queue;
    }

    private static WorkQueueBuilder<String> builder(PinfoldClient client, String path) {
        return WorkQueue.builder(client, path, Codec.TEXT).maxItems(PAGES.size());
    }
}
