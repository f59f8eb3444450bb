package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.admin.ConsoleProvider;
import io.pinfold.server.engine.EngineView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes that wait for a free thread, while another client deletes the znode and creates it again with the same version. */
@Timeout(120)
@Tag("slow")
class DelayedChangesTest {
    /** The first one asks whether the member is up to date. */
    private static final int TASK_OF_THE_CHANGE = 2;

    private final ScheduledExecutorService console = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService blocking = Executors.newCachedThreadPool();
    private final AtomicInteger tasks = new AtomicInteger();
    private PinfoldServer server;
    private PinfoldClient other;
    private MemberQueries queries;
    private Clients clients;
    private ChangeRequests changes;
    private Viewer ada;

    @BeforeEach
    void start() throws Exception {
        server = LoginTest.start(LoginTest.config());
        ConsoleProvider.Host host = ClockedConsoleProvider.OPENED.get();
        other = PinfoldClient.connect(server.connectString());
        other.create("/contested", "old".getBytes(UTF_8));
        queries = new MemberQueries(host.member(), console);
        clients = new Clients(host.people(), task -> blocking.execute(() -> runLate(task)), console);
        changes = new ChangeRequests(queries, clients, host.people(), console);
        Clients.Person person = new Clients.Person("127.0.0.1", List.of());
        ada = new Viewer(
                "ada",
                new Login(System::nanoTime),
                person,
                queries.ask(EngineView::authorizer).join());
    }

    @AfterEach
    void stop() {
        CompletableFuture.runAsync(clients::close, console).join();
        other.close();
        server.close();
        console.shutdown();
        blocking.shutdown();
    }

    private void runLate(Runnable task) {
        if (tasks.incrementAndGet() == TASK_OF_THE_CHANGE) {
            other.delete("/contested");
            other.create("/contested", "new".getBytes(UTF_8));
        }
        task.run();
    }

    private void assertRefused(String change, Map<String, List<String>> parameters) {
        Query query = new Query(change, parameters, () -> true);
        CompletableFuture<String> done = CompletableFuture.completedFuture(query)
                .thenComposeAsync(asked -> changes.carryOut(ada, asked, ""), console);

        assertThrows(CompletionException.class, done::join);
        assertEquals("new", new String(other.get("/contested").data(), UTF_8));
    }

    @Test
    void newZnodeIsNotOverwritten() {
        String shown = Json.hex(other.get("/contested").stat().mzxid());
        assertRefused(
                "set",
                Map.of(
                        "path", List.of("/contested"),
                        "value", List.of("mine"),
                        "version", List.of("0"),
                        "mzxid", List.of(shown)));
    }

    @Test
    void newZnodeIsNotDeleted() {
        String shown =
                Subtree.state(new Subtree(queries).copy(ada, "/contested").join());
        assertRefused("delete", Map.of("path", List.of("/contested"), "state", List.of(shown)));
    }
}
