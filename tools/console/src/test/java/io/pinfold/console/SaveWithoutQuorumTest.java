package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import io.pinfold.server.admin.ConsoleProvider;
import io.pinfold.server.engine.EngineView;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The quorum is lost in the middle of a save, after the console has found its member up to date. */
@Timeout(180)
@Tag("long")
class SaveWithoutQuorumTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ScheduledExecutorService console = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService blocking = Executors.newCachedThreadPool();

    @AfterEach
    void stop() {
        console.shutdown();
        blocking.shutdown();
    }

    @Test
    void saveReportsNeitherASuccessNorAFailureThatItDoesNotKnow() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (Ensemble ensemble = Ensemble.builder(3)
                        .config(config -> config.withAdminAddress(anyPort).withConsole(ConsoleMode.WRITE))
                        .start();
                PinfoldClient client = PinfoldClient.builder(ensemble.connectString())
                        .operationTimeout(TIMEOUT)
                        .build()) {
            ensemble.awaitServing(TIMEOUT);
            client.create("/saved", "old".getBytes(UTF_8));
            ConsoleProvider.Host host = ClockedConsoleProvider.OPENED.get();
            List<Integer> others = ensemble.running().stream()
                    .filter(id -> id != host.info().memberId())
                    .toList();

            Throwable failure =
                    assertThrows(CompletionException.class, () -> save(host, () -> others.forEach(ensemble::pause)));
            others.forEach(ensemble::resume);

            ensemble.awaitServing(TIMEOUT);
            client.sync("/");
            String answer = ErrorText.json(failure);
            String value = new String(client.get("/saved").data(), UTF_8);
            assertTrue(answer.contains("no quorum"), answer);
            // On a slow machine, the member can notice the loss before the write is sent.
            assertTrue(answer.contains("\"isUnknown\":true") || value.equals("old"), answer);
            assertEquals(
                    value.equals("old") ? 0 : 1, client.get("/saved").stat().version());
        }
    }

    private void save(ConsoleProvider.Host host, Runnable beforeTheWrite) {
        AtomicInteger tasks = new AtomicInteger();
        Executor disturbed = task -> blocking.execute(() -> {
            if (tasks.incrementAndGet() == 2) { // the first task waits until the member is up to date
                beforeTheWrite.run();
            }
            task.run();
        });
        MemberQueries queries = new MemberQueries(host.member(), console);
        Clients clients = new Clients(host.people(), disturbed, console);
        ChangeRequests changes = new ChangeRequests(queries, clients, host.people(), console);
        Viewer ada = new Viewer(
                "ada",
                new Login(System::nanoTime),
                new Clients.Person("127.0.0.1", List.of()),
                queries.ask(EngineView::authorizer).join());
        try {
            CompletableFuture.completedFuture(Query.ofForm("set", "path=/saved&version=0&value=mine"))
                    .thenComposeAsync(form -> changes.carryOut(ada, form, ""), console)
                    .join();
        } finally {
            CompletableFuture.runAsync(clients::close, console).join();
        }
    }
}
