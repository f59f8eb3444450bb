package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads the log")
class OwnerlessCheckTest {
    /** A resource that falls to the member "old". */
    private static final String TENANT = IntStream.range(0, 100)
            .mapToObj(i -> "tenant-" + i)
            .filter(name -> Rendezvous.ownerOf(name, Set.of("old", "new")).equals(Optional.of("old")))
            .findFirst()
            .orElseThrow();

    private final Logger logger = (Logger) LoggerFactory.getLogger(Partitioner.class);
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
    void memberWarnsOnceTwoMinutesAfterSettling(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        join(client, "new", TENANT);
        ensemble.advance(Duration.ofMinutes(1));
        join(client, "old");
        ensemble.advance(Duration.ofMinutes(2));
        assertEquals(List.of(), warnings());

        for (int seconds : List.of(2, 300)) {
            ensemble.advance(Duration.ofSeconds(seconds));
            assertEquals(List.of("partitions-without-owner path=/tenants count=1 first=" + TENANT), warnings());
        }
    }

    @SimulatedTest(members = 1)
    void deploymentOfANewListAndClosedMembersAreSilent(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Partitioner old = join(client, "old");
        Partitioner updated = join(client, "new", TENANT);
        ensemble.advance(Duration.ofMinutes(1));
        old.close();
        ensemble.advance(Duration.ofMinutes(3));
        assertEquals(Set.of(TENANT), updated.owned());

        join(client, "old");
        ensemble.advance(Duration.ofMinutes(1));
        updated.close();
        ensemble.advance(Duration.ofMinutes(3));
        assertEquals(List.of(), warnings());
    }

    private static Partitioner join(PinfoldClient client, String id, String... resources) throws InterruptedException {
        return Partitioner.builder(client, "/tenants")
                .resources(List.of(resources))
                .join(id);
    }
}
