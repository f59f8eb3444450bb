package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** An operator types a number into a znode that holds a binary one. */
@Isolated("reads the log")
class TypedNumbersTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.pinfold.config");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
    }

    @SimulatedTest
    void settingKeepsItsLastValue(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ConfigTree config = ConfigTree.at(client, "/config");
        ConfigValue<Integer> timeout = config.value("timeout", Codec.INT, 1, n -> n > 0);
        config.publish(Map.of("timeout", Codec.INT.encode(2000)));
        ensemble.until(() -> timeout.get() == 2000);

        config.publish(Map.of("timeout", Codec.TEXT.encode("30000")));
        ensemble.advance(Duration.ofSeconds(5));

        assertEquals(2000, timeout.get());
        assertContains(timeout.problem().orElseThrow(), "/config/timeout", "Codec.INT_TEXT");
    }

    @SimulatedTest
    void counterRefusesTextUntilItIsSet(PinfoldClient client) {
        DistributedCounter counter = DistributedCounter.at(client, "/ids");
        IdGenerator ids = IdGenerator.blocksOf(10, client, "/ids");
        assertEquals(0, counter.get());

        for (String typed : List.of("1000", "1000000000", "10000000\n")) {
            client.set("/ids", Codec.TEXT.encode(typed), -1);
            for (Executable call : List.<Executable>of(counter::get, counter::incrementAndGet, ids::next)) {
                assertContains(
                        assertThrows(IllegalArgumentException.class, call).getMessage(),
                        "/ids",
                        "DistributedCounter.set");
            }
            assertEquals(typed, Codec.TEXT.decode(client.get("/ids").data()));
        }

        counter.set(1000);
        assertEquals(1000, ids.next());
        assertEquals(List.of(), warnings());
    }

    @SimulatedTest
    void eachAmbiguousSettingIsLoggedOnce(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ConfigTree config = ConfigTree.at(client, "/config");
        for (String typed : List.of("3000", "-300", "+300", "400\n", " 3\r\n", "2.50", "abcd", "3 00", "300\0")) {
            log.list.clear();
            byte[] data = Codec.TEXT.encode(typed);
            int binary = ByteBuffer.wrap(data).getInt();
            config.publish(Map.of("timeout", data));
            ensemble.advance(Duration.ofSeconds(5));

            assertEquals(binary, config.value("timeout", Codec.INT, 1).get());

            boolean isNumber = !List.of("abcd", "3 00", "300\0").contains(typed);
            String warning = "number-ambiguous path=/config/timeout binary=hidden text=hidden";
            assertEquals(isNumber ? List.of(warning) : List.of(), warnings());
        }
    }

    @SimulatedTest
    void snapshotsLogAnAmbiguousSettingOnce(PinfoldClient client) throws Exception {
        client.create("/timeout", Codec.TEXT.encode("3000"));
        ConfigTree config = ConfigTree.at(client, "/timeout");
        config.awaitReady(Duration.ofMinutes(1));

        assertLoggedOnce(() -> config.snapshot().get("", Codec.INT));
    }

    @SimulatedTest
    void cacheLogsAnAmbiguousSettingOnce(PinfoldClient client) {
        client.create("/timeout", Codec.TEXT.encode("3000"));
        ConfigCache cache = ConfigCache.bounded(client, "/timeout", 1000);

        assertLoggedOnce(() -> cache.get("", Codec.INT));
    }

    private void assertLoggedOnce(Supplier<Optional<Integer>> read) {
        assertEquals(Optional.of(858_796_080), read.get());
        assertEquals(Optional.of(858_796_080), read.get());
        assertEquals(List.of("number-ambiguous path=/timeout binary=hidden text=hidden"), warnings());
    }

    @SimulatedTest
    void ambiguousCounterIsLoggedOnceWhileItCounts(PinfoldClient client) {
        byte[] data = Codec.TEXT.encode("10000000");
        long binary = ByteBuffer.wrap(data).getLong();
        client.create("/ids", data);

        assertEquals(binary + 1, DistributedCounter.at(client, "/ids").incrementAndGet());
        assertEquals(binary + 1, IdGenerator.blocksOf(1, client, "/ids").next());

        assertEquals(List.of("number-ambiguous path=/ids binary=" + binary + " text=10000000"), warnings());
    }

    @SimulatedTest
    void otherCodecsKeepTheirExceptionsAndCauseNoWarning(PinfoldClient client) {
        AtomicValue<Integer> value = AtomicValue.at(client, "/value", Codec.INT_TEXT, 3000);
        assertEquals(3000, value.get().value());

        client.set("/value", Codec.TEXT.encode("many"), -1);

        assertThrows(NumberFormatException.class, value::get);
        assertEquals(List.of(), warnings());
    }

    private List<String> warnings() {
        return log.list.stream()
                .map(event -> event.getFormattedMessage().replaceFirst(" reason=.*", ""))
                .toList();
    }

    private static void assertContains(String message, String path, String remedy) {
        assertTrue(message.contains(path) && message.contains(remedy), message);
    }
}
