package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads the log")
class StartValueTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(IdGenerator.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    private List<String> warnings() {
        return log.list.stream()
                .map(line -> line.getFormattedMessage().replaceFirst(" reason=.*", ""))
                .toList();
    }

    @SimulatedTest(members = 1)
    void raiseToNeverLowersTheCounter(SimulatedEnsemble ensemble, PinfoldClient client) {
        DistributedCounter counter = DistributedCounter.at(client, "/ids");
        assertEquals(0, counter.raiseTo(-5));
        CompletableFuture<Void> lost =
                ensemble.faults().dropReplyOf(client, OpType.MULTI).once();
        assertEquals(100, counter.raiseTo(100));
        assertTrue(lost.isDone());

        DistributedCounter other = DistributedCounter.at(ensemble.client("other"), "/ids");
        other.addAndGet(50);
        assertEquals(150, counter.raiseTo(120));
        other.set(0);
        assertEquals(120, counter.raiseTo(120));
        assertEquals(120, other.get());
    }

    @SimulatedTest(members = 1)
    void raiseToWritesNothingIfTheNumberIsLargeEnough(SimulatedEnsemble ensemble, PinfoldClient client) {
        DistributedCounter.at(ensemble.client("other"), "/ids").set(100);
        CompletableFuture<Void> written = ensemble.faults().onRequest(client, OpType.WRITE, 1);
        DistributedCounter counter = DistributedCounter.at(client, "/ids");

        assertEquals(100, counter.raiseTo(99));
        assertEquals(100, counter.raiseTo(100));
        assertFalse(written.isDone());

        assertEquals(101, counter.raiseTo(101));
        assertTrue(written.isDone());
    }

    @SimulatedTest(members = 1)
    void raiseToFollowsThePendingChangesOfItsClient(SimulatedEnsemble ensemble, PinfoldClient client)
            throws InterruptedException {
        DistributedCounter counter = DistributedCounter.at(client, "/ids");
        DistributedCounter.at(ensemble.client("other"), "/ids").set(100);

        CompletableFuture<?> lowered = counter.addAsync(-10);
        counter.raiseTo(100);

        ensemble.await(lowered);
        assertEquals(100, counter.get());
    }

    @SimulatedTest(members = 1)
    void everyInstanceOfADeploymentMayRaiseTheCounter(SimulatedEnsemble ensemble) {
        Deque<IdGenerator> running = new ArrayDeque<>();
        TreeSet<Long> issued = new TreeSet<>();
        for (int i = 0; i < 5; i++) {
            PinfoldClient client = ensemble.client("instance-" + i);
            DistributedCounter.at(client, "/ids").raiseTo(1_000);
            running.add(IdGenerator.blocksOf(10, client, "/ids"));
            running.forEach(generator -> draw(generator).forEach(id -> assertTrue(issued.add(id))));
            if (running.size() > 2) {
                running.remove().close();
            }
        }
        assertEquals(1_000, issued.first());
        assertEquals(List.of(), warnings());
    }

    @SimulatedTest(members = 1)
    void generatorWarnsOnceOfAResetAndFollowsIt(PinfoldClient client) {
        DistributedCounter counter = DistributedCounter.at(client, "/ids");
        counter.set(-10);
        IdGenerator generator = IdGenerator.blocksOf(10, client, "/ids");
        assertEquals(-10, draw(generator).get(0));
        assertEquals(List.of(), warnings());

        counter.set(0);

        assertTrue(draw(generator).contains(0L));
        assertEquals(List.of("id-counter-went-back path=/ids from=50 to=0"), warnings());
    }

    @SimulatedTest(members = 1)
    void generatorStopsAfterTheLossOfItsCounterUntilItIsRaised(SimulatedEnsemble ensemble, PinfoldClient client) {
        IdGenerator generator = IdGenerator.blocksOf(10, client, "/shop/ids");
        long last = Collections.max(draw(generator));
        PinfoldClient operator = ensemble.client("operator");
        DistributedCounter counter = DistributedCounter.at(operator, "/shop/ids");
        long reserved = counter.raiseTo(0);
        operator.deleteRecursively("/shop");

        IllegalStateException refusal = assertThrows(
                IllegalStateException.class,
                () -> Stream.generate(generator::next).limit(50).forEach(id -> assertTrue(id > last)));
        assertTrue(refusal.getMessage().contains("/shop/ids"), refusal::getMessage);
        assertEquals(
                new Versioned<>(0L, 0),
                AtomicValue.at(operator, "/shop/ids", Codec.LONG, 0L).get());

        for (int i = 0; i < 20; i++) {
            counter.incrementAndGet(); // the version is now higher than before the loss, but the value is not
        }
        assertThrows(IllegalStateException.class, generator::next);

        counter.raiseTo(reserved + 10);
        assertEquals(reserved + 10, generator.next());
        counter.set(0);
        assertTrue(draw(generator).contains(0L));
    }

    @SimulatedTest(members = 1)
    @Tag("slow")
    void generatorContinuesAfterAnHourOfRefusals(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        IdGenerator generator = IdGenerator.blocksOf(10, client, "/ids");
        long last = Collections.max(draw(generator));
        ensemble.faults().setDiskFull(1, true);
        for (int minute = 0; minute < 60; minute++) {
            assertThrows(PinfoldException.class, () -> draw(generator));
            ensemble.advance(Duration.ofMinutes(1));
        }
        ensemble.faults().setDiskFull(1, false);

        assertTrue(generator.next() > last);
        assertEquals(List.of(), warnings());
    }

    private static List<Long> draw(IdGenerator generator) {
        return Stream.generate(generator::next).limit(50).toList();
    }
}
