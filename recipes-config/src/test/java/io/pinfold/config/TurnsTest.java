package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;

/** So many writers increment a counter that they take turns. */
@Tag("slow")
class TurnsTest {
    private static final String PATH = "/counter";
    private static final String TURN = "_pinfold-turn-";
    private static final int WRITERS = 8;
    private static final int INCREMENTS = 30;

    private final List<Long> results = new ArrayList<>();

    @SimulatedTest(seeds = 3)
    void incrementsAreExactAlthoughTurnsAndRepliesAreLost(SimulatedEnsemble ensemble, PinfoldClient operator)
            throws Exception {
        startWriters(ensemble);

        for (int i = 0; i < WRITERS; i++) {
            ensemble.advance(Duration.ofMillis(150));
            var _ = ensemble.faults()
                    .dropReplyOf(ensemble.client("writer-" + i), OpType.MULTI)
                    .once();
            for (String turn : turns(operator)) {
                ensemble.await(operator.async().deleteGuaranteed(PATH + '/' + turn));
            }
        }

        awaitAllIncrements(ensemble);
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), turns(operator));
    }

    @SimulatedTest(seeds = 3)
    void turnsThatNeverEndDelayEachWriterOnce(SimulatedEnsemble ensemble, PinfoldClient stuck) throws Exception {
        DistributedCounter.at(stuck, PATH).get();
        for (int i = 0; i < 20; i++) {
            stuck.create(PATH + '/' + TURN, new byte[0], CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL));
        }
        Duration deadline = ensemble.elapsed().plusSeconds(10);

        startWriters(ensemble);

        awaitAllIncrements(ensemble);
        assertTrue(ensemble.elapsed().compareTo(deadline) < 0, ensemble.elapsed()::toString);
    }

    @SimulatedTest(seeds = 3)
    void queueDrainsWhileTheLoadLasts(SimulatedEnsemble ensemble, PinfoldClient released) throws Exception {
        startWriters(ensemble);
        ensemble.until(() -> results.size() > 5 * WRITERS && turns(released).size() > WRITERS / 2);
        int before = results.size();

        while (!turns(released).isEmpty()) {
            ensemble.advance(Duration.ofMillis(5));
        }

        assertTrue(results.size() - before < 10 * WRITERS, results.size() - before + " increments came first");
    }

    private void startWriters(SimulatedEnsemble ensemble) {
        for (int i = 0; i < WRITERS; i++) {
            DistributedCounter counter = DistributedCounter.at(ensemble.client("writer-" + i), PATH);
            counter.get();
            ensemble.start("writer-" + i, () -> {
                for (int done = 0; done < INCREMENTS; done++) {
                    results.add(counter.incrementAndGet());
                }
            });
        }
    }

    private void awaitAllIncrements(SimulatedEnsemble ensemble) throws InterruptedException {
        ensemble.until(() -> results.size() == WRITERS * INCREMENTS);
        assertEquals(
                LongStream.rangeClosed(1, results.size()).boxed().toList(),
                results.stream().sorted().toList());
    }

    private static List<String> turns(PinfoldClient client) {
        return client.children(PATH).stream()
                .filter(name -> name.contains(TURN))
                .toList();
    }
}
