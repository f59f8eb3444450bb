package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.ClientObserver;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** The requests of writers that change a value in turn, and what may rest on their reads without a sync. */
class SharedValueCostTest {
    private static final String PATH = "/hits";
    private static final int CHANGES = 30;

    private int requests;
    private int syncs;

    private List<AtomicValue<Long>> writers(SimulatedEnsemble ensemble, int count) {
        ClientObserver observer = new ClientObserver() {
            @Override
            public void called(Call call) {
                requests++;
                syncs += call.kind().equals("Sync") ? 1 : 0;
            }
        };
        return IntStream.range(0, count)
                .mapToObj(i -> ensemble.client("writer-" + i, builder -> builder.observer(observer)))
                .map(client -> AtomicValue.at(client, PATH, Codec.LONG, 0L))
                .toList();
    }

    /** {@return the requests of so many increments, for which the writers take turns} */
    private int increment(SimulatedEnsemble ensemble, List<AtomicValue<Long>> writers) throws InterruptedException {
        requests = 0;
        for (int i = 0; i < CHANGES; i++) {
            ensemble.advance(Duration.ofMillis(200));
            writers.get(i % writers.size()).update(value -> value + 1);
        }
        return requests;
    }

    @SimulatedTest
    void writersInTurnNeedTwoRequestsAndASoleWriterOne(SimulatedEnsemble ensemble) throws Exception {
        List<AtomicValue<Long>> writers = writers(ensemble, 3);
        increment(ensemble, writers);

        assertEquals(2 * CHANGES, increment(ensemble, writers));
        assertEquals(CHANGES + 2, increment(ensemble, writers.subList(0, 1)), "It notices that it is alone");
        assertEquals(3L * CHANGES, writers.getLast().get().value());
    }

    @SimulatedTest
    void changeThatWritesNothingRestsOnASyncedRead(SimulatedEnsemble ensemble) throws Exception {
        List<AtomicValue<Long>> writers = writers(ensemble, 2);
        increment(ensemble, writers);
        syncs = 0;

        assertFalse(writers.getFirst().replace(-1L, 0L));

        assertEquals(1, syncs);
    }

    /** The writers use different servers, and each changes the value as soon as the other has its reply. */
    @SimulatedTest(seeds = 3)
    void outdatedReadNeverDecidesAComparison(SimulatedEnsemble ensemble) {
        List<AtomicValue<Long>> writers = writers(ensemble, 4);

        for (long value = 0; value < 100; value++) {
            assertTrue(writers.get((int) value % 4).replace(value, value + 1), "value " + value);
        }
    }
}
