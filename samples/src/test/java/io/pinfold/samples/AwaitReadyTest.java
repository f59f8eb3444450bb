package io.pinfold.samples;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ClientClosedException;
import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigCache;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.framework.WatchedTree;
import io.pinfold.groups.Group;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** Each {@code awaitReady} works in simulated time, and returns only when the data is in memory. */
class AwaitReadyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String PATH = "/services/payments";

    private interface Wait {
        void awaitReady(Duration timeout) throws InterruptedException;
    }

    private record Copy(Wait recipe, Supplier<Collection<?>> contents) {}

    private static List<Copy> copies(PinfoldClient client) {
        WatchedTree tree = WatchedTree.at(client, PATH);
        ConfigTree config = ConfigTree.at(client, PATH);
        ConfigCache cache = ConfigCache.bounded(client, PATH, 1_000);
        Group<String> group = Group.at(client, PATH, Codec.TEXT);
        ServicePool pool =
                ServiceRegistry.at(client, "/services").pool("payments").build();
        return List.of(
                new Copy(tree::awaitReady, () -> tree.snapshot().nodes()),
                new Copy(config::awaitReady, () -> config.snapshot().keys()),
                new Copy(cache::awaitReady, cache::keys),
                new Copy(group::awaitReady, () -> group.members().ids()),
                new Copy(pool::awaitReady, pool::candidates));
    }

    @SimulatedTest(seeds = 2)
    void timeoutThrowsAndALaterCallSucceeds(SimulatedEnsemble ensemble) throws Exception {
        ServiceRegistry.at(ensemble.client("service"), "/services")
                .register(ServiceInstance.of("payments", "host", 80));
        PinfoldClient client = ensemble.client("caller");
        ensemble.faults().isolate(client);
        List<Copy> copies = copies(client);
        for (Copy copy : copies) {
            var timedOut = assertThrows(
                    ConnectionLostException.class, () -> copy.recipe().awaitReady(Duration.ofSeconds(1)));
            assertTrue(timedOut.getMessage().contains(PATH + " within 1000 ms"), timedOut.getMessage());
        }

        ensemble.faults().heal();

        for (Copy copy : copies) {
            copy.recipe().awaitReady(TIMEOUT);
            assertFalse(copy.contents().get().isEmpty());
            copy.recipe().awaitReady(Duration.ZERO);
        }
    }

    @SimulatedTest(seeds = 1)
    void failuresAndInterruptsAreThrownUnwrapped(SimulatedEnsemble ensemble) throws Exception {
        PinfoldClient client = ensemble.client("caller");
        ensemble.faults().isolate(client);
        List<Copy> copies = copies(client);
        client.close();

        for (Copy copy : copies) {
            assertThrows(ClientClosedException.class, () -> copy.recipe().awaitReady(TIMEOUT));
            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, () -> copy.recipe().awaitReady(TIMEOUT));
        }
    }
}
