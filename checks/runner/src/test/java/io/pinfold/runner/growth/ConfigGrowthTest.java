package io.pinfold.runner.growth;

import static io.pinfold.runner.growth.Growth.constant;
import static io.pinfold.runner.growth.Growth.growing;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Op;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.framework.Codec;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The {@link Growth} of the operations on settings, counters and IDs. */
@Tag("slow")
@Isolated
class ConfigGrowthTest {
    private static final String ROOT = "/limits";
    private static final int KEYS = 200;

    @TestFactory
    Stream<DynamicTest> tenTimesTheKeysCostAtMostTwiceAsMuch() {
        return Stream.of(
                constant("reading a setting", KEYS, (crowd, size) -> {
                    ConfigTree config = config(crowd, size);
                    return () -> assertEquals(Optional.of(0), config.snapshot().get(key(0), Codec.INT_TEXT));
                }),
                constant("creating a value", KEYS, ConfigGrowthTest::createValue),
                constant("change of a setting", KEYS, (crowd, size) -> change(config(crowd, size))),
                constant("change for a listener of the tree", KEYS, ConfigGrowthTest::publishToListener),
                constant("reading through a cache", KEYS, (crowd, size) -> {
                    createKeys(crowd, size);
                    ConfigCache cache = ConfigCache.bounded(crowd.client(0), ROOT, 1 << 20);
                    int[] next = {0};
                    return () -> assertEquals(Optional.of(0), cache.get(key(next[0]++), Codec.INT_TEXT));
                }),
                constant("counter beside other keys", KEYS, (crowd, size) -> {
                    createKeys(crowd, size);
                    DistributedCounter counter = DistributedCounter.at(crowd.client(0), ROOT + "/counter");
                    return () -> assertTrue(counter.incrementAndGet() > 0);
                }),
                constant("ID beside other keys", KEYS, (crowd, size) -> {
                    createKeys(crowd, size);
                    IdGenerator ids = IdGenerator.blocksOf(1, crowd.client(0), ROOT + "/ids");
                    return () -> assertTrue(ids.next() >= 0);
                }));
    }

    @TestFactory
    Stream<DynamicTest> theseCostsGrow() {
        return Stream.of(growing(
                "change among many values",
                "each open value compares its key with the new snapshot",
                KEYS,
                (crowd, size) -> change(followAll(config(crowd, size), size))));
    }

    /** The file contains all keys, so its cost may grow with them, but not with the keys times the values. */
    @Test
    void savingTheLastGoodFileGrowsAtMostInProportion(@TempDir Path directory) throws Throwable {
        Cost usual = costOfSaving(directory.resolve("usual"), KEYS / 4);
        Cost large = costOfSaving(directory.resolve("large"), 10 * KEYS / 4);

        assertTrue(large.allocated() <= 20 * usual.allocated(), () -> usual + ", and " + large);
    }

    private static Cost costOfSaving(Path file, int keys) throws Throwable {
        try (Crowd crowd = new Crowd()) {
            createKeys(crowd, keys);
            ConfigTree config =
                    ConfigTree.builder(crowd.client(0), ROOT).lastGood(file).build();
            config.ready().get();
            Executable change = change(followAll(config, keys));
            return crowd.measure(
                    () -> {
                        change.execute();
                        config.closeAsync().get(); // waits for the file
                    },
                    1);
        }
    }

    /** The value registers in the background, and receiving a change shows that it has done so. */
    private static Executable createValue(Crowd crowd, int keys) throws Exception {
        ConfigTree config = config(crowd, keys);
        int[] last = {0};
        return () -> {
            try (ConfigValue<Integer> value = config.value(key(0), Codec.INT_TEXT, -1)) {
                BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
                value.onChange((before, after) -> seen.add(after));
                crowd.client(0).set(ROOT + "/" + key(0), Codec.INT_TEXT.encode(++last[0]));
                assertEquals(last[0], seen.take());
            }
        };
    }

    private static Executable change(ConfigTree config) {
        BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
        config.value(key(0), Codec.INT_TEXT, -1).onChange((before, after) -> seen.add(after));
        return () -> assertEquals(
                config.update(key(0), Codec.INT_TEXT, 0, old -> old + 1).value(), seen.take());
    }

    private static Executable publishToListener(Crowd crowd, int keys) throws Exception {
        ConfigTree config = config(crowd, keys);
        BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();
        config.onChange(
                change -> seen.add(change.after().get(key(0), Codec.INT_TEXT).orElseThrow()));
        assertEquals(0, seen.take());
        int[] last = {0};
        return () -> {
            config.publish(Map.of(key(0), Codec.INT_TEXT.encode(++last[0])));
            assertEquals(last[0], seen.take());
        };
    }

    private static ConfigTree followAll(ConfigTree config, int keys) {
        for (int i = 0; i < keys; i++) {
            config.value(key(i), Codec.INT_TEXT, -1);
        }
        return config;
    }

    private static ConfigTree config(Crowd crowd, int keys) throws Exception {
        createKeys(crowd, keys);
        ConfigTree config = ConfigTree.at(crowd.client(0), ROOT);
        config.ready().get();
        return config;
    }

    private static void createKeys(Crowd crowd, int keys) {
        Stream<Op> children =
                IntStream.range(0, keys).mapToObj(i -> Op.create(ROOT + "/" + key(i), Codec.INT_TEXT.encode(0)));
        crowd.client(0)
                .multi(Stream.concat(Stream.of(Op.create(ROOT, null)), children).toList());
    }

    private static String key(int number) {
        return "tenant-" + number;
    }
}
