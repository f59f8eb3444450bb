package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.admin.AdminHttpServer;
import io.pinfold.server.engine.EngineView;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** No view holds the node loop for long, or allocates much on it, however large the data are. */
@Tag("long")
@Timeout(300)
class BoundedViewsTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int MANY = 100_000;

    /** CPU time, unlike elapsed time, does not depend on other processes or on garbage collections. */
    private record Turn(long cpuNanos, long bytes) {}

    private final Queue<Turn> turns = new ConcurrentLinkedQueue<>();

    private AdminHttpServer.Member measured(AdminHttpServer.Member member) {
        return new AdminHttpServer.Member() {
            @Override
            public <T> CompletableFuture<T> ask(BiFunction<EngineView, Long, T> question) {
                return member.ask((view, nowNanos) -> {
                    long cpu = THREADS.getCurrentThreadCpuTime();
                    long bytes = THREADS.getCurrentThreadAllocatedBytes();
                    try {
                        return question.apply(view, nowNanos);
                    } finally {
                        turns.add(new Turn(
                                THREADS.getCurrentThreadCpuTime() - cpu,
                                THREADS.getCurrentThreadAllocatedBytes() - bytes));
                    }
                });
            }
        };
    }

    @Test
    void everyTurnOfEveryViewIsShort() throws Exception {
        ClockedConsoleProvider.MEMBER.set(this::measured);
        try (PinfoldServer server = LoginTest.start(LoginTest.config());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            ClockedConsoleProvider.MEMBER.remove();
            fill(client);
            Person ada = Person.at(server.adminAddress(), "127.0.0.1").login("ada");
            LoginTest.eventually(() -> !ada.get("locks").body().contains("still looking"));
            turns.clear(); // the first turns load classes

            assertShort(ada, "locks", "\"waiters\":" + (MANY - 1));
            assertShort(ada, "queues", "\"waiting\":" + MANY);
            assertShort(ada, "items?path=/queue", "\"total\":" + MANY);
            assertShort(ada, "children?path=/lock&from=" + (MANY - 1), "\"rows\":[{\"name\":\"lock-0000099999\"");
            assertShort(ada, "find?path=/&text=0000099999", "/lock/lock-0000099999");
            assertShort(ada, "export?path=/lock", "choose a smaller subtree");
            assertShort(ada, "why?path=/lock", "1 holder, 99999 waiters");
            assertShort(ada, "why?path=/queue", "100000 items");
            assertShort(ada, "why?path=/", "too large");
            assertShort(ada, "znode?path=/lock", "\"children\":" + MANY);
            assertShort(ada, "sessions", "\"ephemerals\":" + MANY);
            assertShort(ada, "session?id=" + Json.hex(client.session().id()), "\"total\":" + MANY);
            assertShort(ada, "changes", "\"actions\"");
            assertShort(ada, "overview", "\"state\"");
            assertShort(ada, "ensemble", "\"members\"");
            client.delete("/lock/lock-0000000000");
            LoginTest.eventually(() -> ada.get("locks").body().contains("\"waiters\":" + (MANY - 2)));
            assertTurnsWereShort("the index");
        }
    }

    private static void fill(PinfoldClient client) {
        for (String path : List.of("/lock", "/queue/claims", "/queue/items/0000000000", "/deep".repeat(1_000))) {
            client.create(path, null, CreateOptions.PERSISTENT.withParents());
        }
        String item = "/queue/items/0000000000/500.0._." + new UUID(0, 0) + ".";
        for (int i = 0; i < MANY; i += 1_000) {
            client.multi(Collections.nCopies(1_000, Op.create("/lock/lock-", null, CreateMode.EPHEMERAL_SEQUENTIAL)));
            client.multi(Collections.nCopies(1_000, Op.create(item, null, CreateMode.PERSISTENT_SEQUENTIAL)));
        }
    }

    private void assertShort(Person person, String view, String expected) throws IOException {
        List<Turn> others = List.copyOf(turns);
        person.get(view); // loads its classes
        turns.retainAll(others);

        String answer = person.get(view).body();

        assertTrue(answer.contains(expected) && answer.length() < 200_000, view + ": " + answer);
        assertTurnsWereShort(view);
    }

    private void assertTurnsWereShort(String view) {
        assertFalse(turns.isEmpty(), view);
        for (Turn turn = turns.poll(); turn != null; turn = turns.poll()) {
            assertTrue(turn.cpuNanos < 10_000_000 && turn.bytes < 4 << 20, view + ": " + turn);
        }
    }
}
