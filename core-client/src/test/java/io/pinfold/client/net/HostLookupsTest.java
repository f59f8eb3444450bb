package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.ConnectionLostException;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class HostLookupsTest {
    private static final List<InetAddress> LOOPBACK = List.of(InetAddress.getLoopbackAddress());

    private final List<Runnable> begun = new ArrayList<>();
    private long now;
    private final HostLookups lookups = new HostLookups(HostLookupsTest::onlyKnown, begun::add, () -> now);

    private static List<InetAddress> onlyKnown(String host) throws UnknownHostException {
        if (!host.equals("known")) {
            throw new UnknownHostException(host);
        }
        return LOOPBACK;
    }

    @Test
    void nextAttemptTakesOverTheLookupOfOneThatGaveUp() {
        var _ = lookups.resolve("known");
        begun.get(0).run();

        assertEquals(LOOPBACK, lookups.resolve("known").getNow(null));
        assertEquals(1, begun.size());
    }

    @Test
    void nameIsResolvedAgainOnceItsAddressesWereUsedOrAreOld() {
        var unused = lookups.resolve("known");
        lookups.used("known");
        unused = lookups.resolve("known");
        now += HostLookups.MAX_AGE_NANOS + 1;
        unused = lookups.resolve("known");

        assertEquals(3, begun.size());
    }

    @Test
    void unknownNameHasNoAddresses() {
        CompletableFuture<List<InetAddress>> addresses = lookups.resolve("unknown");
        begun.get(0).run();

        assertEquals(List.of(), addresses.getNow(null));
    }

    @Test
    @Tag("slow")
    void clientNamesTheLookupThatOutlastsItsAttemptsAndConnectsWhenItEnds() throws IOException {
        CompletableFuture<List<InetAddress>> first = new CompletableFuture<>();
        CompletableFuture<List<InetAddress>> later = new CompletableFuture<>();
        AtomicInteger count = new AtomicInteger();
        var environment =
                new NettyEnvironment(null, null, host -> (count.getAndIncrement() == 0 ? first : later).join());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PinfoldClient client = PinfoldClient.builder("slow.test:" + server.getLocalPort())
                        .sessionTimeout(Duration.ofSeconds(3))
                        .build(environment)) {
            // The first attempt has a second, and so has ended when this wait has.
            Awaitility.await().untilAsserted(() -> {
                String problem = assertThrows(
                                ConnectionLostException.class, () -> client.awaitConnected(Duration.ofMillis(1_500)))
                        .getMessage();
                assertTrue(problem.contains("the DNS lookup of its name has not finished"), problem);
            });

            first.complete(LOOPBACK);

            server.setSoTimeout(60_000);
            try (Socket accepted = server.accept()) {
                assertTrue(accepted.isConnected());
            }
        } finally {
            first.complete(List.of());
            later.complete(List.of());
        }
    }
}
