package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.Op;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;

/** No write, reply or change is lost or repeated when more of them arrive than a client handles at a time. */
@Tag("slow")
class BurstTest {
    private static final Duration SETTLING_TIME = Duration.ofSeconds(10);

    /** A client runs 4,096 tasks and 1,000 callbacks in one turn, and has 8,192 requests in flight. */
    @SimulatedTest(members = 1)
    void manyWritesAreAppliedAndAnsweredInOrder(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertWritesInOrder(ensemble, client, 9_000, new byte[0]);
    }

    /** A client has 8 MiB in flight, and keeps a send buffer of up to 1 MiB. */
    @SimulatedTest(members = 1)
    void largeWritesAreAppliedAndAnsweredInOrder(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        assertWritesInOrder(ensemble, client, 24, new byte[500_000]);
    }

    /** A tree reads 256 znodes at a time. */
    @SimulatedTest(members = 1)
    void treeReadsAndFollowsManySettings(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        List<String> keys =
                IntStream.range(1_000, 1_600).mapToObj(i -> "key" + i).toList();
        client.create("/config", new byte[0]);
        client.multi(keys.stream()
                .map(key -> Op.create("/config/" + key, Codec.INT_TEXT.encode(1)))
                .toList());
        ConfigTree tree = ConfigTree.at(client, "/config");
        ensemble.advance(SETTLING_TIME);
        assertEquals(1 + keys.size(), tree.snapshot().keys().size(), "the root and its settings");
        List<String> changed = new ArrayList<>();
        tree.onChange(change -> changed.addAll(change.keys()));
        ensemble.advance(SETTLING_TIME);
        changed.clear();

        client.multi(keys.stream()
                .map(key -> Op.set("/config/" + key, Codec.INT_TEXT.encode(2)))
                .toList());
        ensemble.advance(SETTLING_TIME);

        assertEquals(keys, changed.stream().sorted().toList());
    }

    /** One write combines 1,000 updates. */
    @SimulatedTest(members = 1)
    void eachOfManyAdditionsGetsItsOwnNumber(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        DistributedCounter counter = DistributedCounter.at(client, "/counter");
        List<Long> numbers = new ArrayList<>();

        for (int i = 0; i < 2_100; i++) {
            var _ = counter.addAsync(1).thenAccept(numbers::add);
        }
        ensemble.advance(SETTLING_TIME);

        assertEquals(2_100, numbers.size(), "successful additions");
        assertEquals(
                LongStream.rangeClosed(1, 2_100).boxed().toList(),
                numbers.stream().sorted().toList());
    }

    private static void assertWritesInOrder(SimulatedEnsemble ensemble, PinfoldClient client, int writes, byte[] data)
            throws Exception {
        client.create("/value", data);
        AsyncClient async = client.async();
        List<Integer> versions = new ArrayList<>();

        for (int version = 0; version < writes; version++) {
            var _ = async.set("/value", data, version).thenAccept(stat -> versions.add(stat.version()));
        }
        ensemble.advance(SETTLING_TIME);

        assertEquals(writes, versions.size(), "successful writes");
        assertEquals(IntStream.rangeClosed(1, writes).boxed().toList(), versions);
    }
}
