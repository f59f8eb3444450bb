package io.pinfold.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** The stored size of a semaphore and the configured one. */
class ResizeTest {
    private static DistributedSemaphore configured(PinfoldClient client, String path, int permits) {
        return DistributedSemaphore.builder(client, path).permits(permits).build();
    }

    @SimulatedTest
    void storedSizeAppliesOnlyAfterAResize(PinfoldClient client) throws Exception {
        configured(client, "/printers", 4).acquire().close();
        DistributedSemaphore eight = configured(client, "/printers", 8);
        assertThrows(SizeMismatchException.class, eight::acquire);

        for (int size : List.of(8, 12, 4)) {
            eight.resize(size);
            assertEquals(size + " 4", Codec.TEXT.decode(client.get("/printers").data()));
            try (Permits all = eight.acquire(size)) {
                assertEquals(Optional.empty(), eight.tryAcquire());
            }
        }
    }

    @SimulatedTest
    void resizeBeforeTheFirstUseOverridesTheConfiguredSize(PinfoldClient client) throws Exception {
        DistributedSemaphore two = configured(client, "/printers", 2);

        two.resize(3);

        assertEquals(3, two.permits(3).callWithLock(Permits::count));
        assertEquals("3 2", Codec.TEXT.decode(client.get("/printers").data()));
    }

    @SimulatedTest
    void largestSizeIsReadAndChangedBack(PinfoldClient client) throws Exception {
        DistributedSemaphore semaphore = configured(client, "/printers", Integer.MAX_VALUE);
        semaphore.acquire().close();
        semaphore.resize(2);
        semaphore.resize(Integer.MAX_VALUE);

        assertEquals(Integer.MAX_VALUE, semaphore.inspect().size());
        assertEquals(3, semaphore.permits(3).callWithLock(Permits::count));
        semaphore.resize(2);
        assertEquals(2, semaphore.inspect().size());
    }

    @SimulatedTest
    void sharedCountAlwaysApplies(PinfoldClient client) throws Exception {
        var builder = DistributedSemaphore.builder(client, "/printers").sharedCount("/count");
        builder.permits(4).build().acquire().close();

        assertEquals(4, builder.permits(2).build().permits(4).callWithLock(Permits::count));
    }

    @SimulatedTest
    void differenceIsLoggedOnceForAllObjectsOfAClient(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        String path = "/logged-" + ensemble.seed();
        Logger logger = (Logger) LoggerFactory.getLogger(DistributedSemaphore.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        try {
            for (int size : List.of(8, 12, 12)) {
                configured(client, path, 8).resize(size);
                configured(client, path, 8).acquire().close();
                configured(client, path, size).acquire().close();
            }
        } finally {
            logger.detachAppender(log);
        }

        assertEquals(
                List.of("semaphore-size-differs path=" + path + " stored=12 configured=8"),
                log.list.stream()
                        .map(event -> event.getFormattedMessage().replaceFirst(" reason=.*", ""))
                        .filter(line -> line.contains(path + " "))
                        .toList());
    }
}
