package io.pinfold.testing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service that is stopped by SIGTERM. */
@Tag("long")
@Tag("safety")
class StoppedServiceTest {
    @Test
    void leaseIsReleasedAfterTheApplicationsShutdownHookAndBeforeTheProcessEnds() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(1).start();
                PinfoldClient next = PinfoldClient.connect(ensemble.connectString())) {
            next.create("/work", null);
            ChildProcess service =
                    ChildProcess.start(List.of(), ServiceMain.class.getName(), List.of(ensemble.connectString()));
            assertEquals("ready", service.awaitFirstLine(Duration.ofMinutes(1)));
            assertTrue(next.exists("/lease").isPresent());

            assertTrue(service.stop(Duration.ofMinutes(1)), service::output);

            assertEquals(Optional.empty(), next.exists("/lease"));
            assertArrayEquals(new byte[] {19}, next.get("/work").data());
        }
    }
}
