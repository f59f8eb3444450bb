package com.example.registry;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.curator.TestingServer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The program does the same before and after the migration, and both versions work together. */
@Tag("long")
@Timeout(120)
class RegistryTest {
    private static TestingServer server;

    @BeforeAll
    static void start() throws Exception {
        server = new TestingServer();
    }

    @AfterAll
    static void stop() throws Exception {
        server.close();
    }

    private static Registry open(String library) throws Exception {
        String login = "scheduler:secret";
        return library.equals("Curator")
                ? new CuratorRegistry(server.getConnectString(), login)
                : new PinfoldRegistry(server.getConnectString(), login);
    }

    @ParameterizedTest
    @CsvSource({"Pinfold,Pinfold", "Pinfold,Curator", "Curator,Pinfold", "Curator,Curator"})
    void bothVersionsShareOneRegistry(String library, String otherLibrary) throws Exception {
        try (Registry other = open(otherLibrary)) {
            BlockingQueue<String> changed = new LinkedBlockingQueue<>();
            try (Registry registry = open(library)) {
                exclude(registry, other); // creates the namespace, too
                registry.put("/jobs/backup", "daily", false);
                registry.put("/jobs/backup", "hourly", false);
                other.follow("/jobs", changed::add);
                registry.put("/workers/one", "10.0.0.7", true);
                registry.changeIfPresent("/jobs/backup", "weekly", "/workers/one");
                assertThrows(Exception.class, () -> registry.changeIfPresent("/jobs/backup", "never", "/workers/two"));
                assertEquals(Optional.of("weekly"), other.get("/jobs/backup"));
                assertEquals(List.of("one"), other.children("/workers"));
                assertEquals(
                        "/runs/run-".length() + 10,
                        registry.add("/runs/run-", "").length());

                assertTrue(other.asLeader("/leader", () -> true));
                assertTrue(registry.asLeader("/leader", () -> true));

                registry.delete("/jobs");
                registry.delete("/jobs");
                registry.delete("/runs");
                assertEquals(Optional.empty(), other.get("/jobs"));
                while (!changed.poll(30, TimeUnit.SECONDS).equals("/jobs")) {
                    // the changes of the job come first
                }
            }
            assertEquals(List.of(), other.children("/workers"));
        }
    }

    private static void exclude(Registry registry, Registry other) throws Exception {
        CompletableFuture<String> waiting = registry.withLock("/lock", () -> {
            CompletableFuture<String> second = CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return other.withLock("/lock", () -> "mine");
                        } catch (Exception e) {
                            throw new IllegalStateException(e);
                        }
                    },
                    NEW_THREAD);
            assertThrows(TimeoutException.class, () -> second.get(100, TimeUnit.MILLISECONDS));
            return second;
        });
        assertEquals("mine", waiting.get(30, TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @CsvSource({"Pinfold", "Curator"})
    void bothVersionsReportOutages(String library) throws Exception {
        try (Registry registry = open(library)) {
            BlockingQueue<Boolean> available = new LinkedBlockingQueue<>();
            registry.onAvailability(available::add);
            server.stop();
            await(false, available);
            server.restart();
            await(true, available);
        }
    }

    /** Curator also reports the first connection, and a longer outage twice. */
    private static void await(boolean state, BlockingQueue<Boolean> available) throws InterruptedException {
        Boolean next = null;
        while (next == null || next != state) {
            next = available.poll(30, TimeUnit.SECONDS);
            assertTrue(next != null, "no report");
        }
    }
}
