package io.pinfold.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.console.GeneratedTree.Made;
import io.pinfold.console.diagnosis.Diagnosis;
import io.pinfold.console.diagnosis.PathDiagnoser;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.console.monitor.Alarm;
import io.pinfold.console.monitor.AlarmKind;
import io.pinfold.console.monitor.Health;
import io.pinfold.console.monitor.MemberReport;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The console, the metrics, the alarms and {@code pinfold why} all tell the truth about generated trees, and none of them reveals a
 * protected path. {@code -Dpinfold.views.seeds=N} tries more trees.
 */
@Tag("long")
@Timeout(300)
class ViewsAgreeTest {
    private static final Pattern ROW = Pattern.compile("\\{\"path\":\"([^\"]*)\",\"kind\":\"([^\"]*)\".*?"
            + "(?:\"holders\":(\\d+),\"waiters\":(\\d+)|\"waiting\":(\\d+).*?\"dead\":(\\d+))");

    @TempDir
    private Path dir;

    private PinfoldServer server;
    private GeneratedTree tree;
    private Person anonymous;
    private Person ada;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("pinfold.views.seeds", 4)).map(seed -> seed * 7_919);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allViewsTellTheTruth(long seed) throws Exception {
        String settings = "clientPort=0\nadmin.serverPort=0\npinfold.jmx=false\nforceSync=no\npinfold.console=read\n"
                + "pinfold.alarmDelaySeconds=1\npinfold.alarmWaitSeconds=1\ndataDir=" + dir.resolve("data");
        try (PinfoldServer started =
                LoginTest.start(ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), settings)))) {
            server = started;
            anonymous = Person.at(server.adminAddress(), "127.0.0.1");
            ada = Person.at(server.adminAddress(), "127.0.0.1").login("ada");
            if (seed % 2 == 0) { // then the console follows the changes; otherwise it walks the finished tree
                LoginTest.eventually(() -> anonymous.get("locks").body().contains("\"complete\":true"));
            }
            try (GeneratedTree generated = new GeneratedTree(server.connectString(), seed)) {
                tree = generated;
                eventually(() -> assertListed(anonymous, tree.recipes));
                tree.protect();

                eventually(() -> assertListed(
                        anonymous, tree.recipes.stream().filter(tree::isPublic).toList()));
                eventually(() -> assertListed(ada, tree.recipes));
                eventually(this::assertMetrics);
                eventually(this::assertAlarms);
                eventually(this::assertDiagnoses);
                eventually(this::assertNothingIsRevealed);
            }
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(assertion);
    }

    private String page(String path) throws IOException {
        return new RawHttp(server.adminAddress()).get(path).body();
    }

    private Map<String, String> load() throws IOException {
        return FourLetterClient.ask(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort()), 30_000, "load");
    }

    private void assertListed(Person person, List<Made> expected) throws IOException {
        String locks = person.get("locks").body();
        assertEquals(
                expected.stream()
                        .map(made -> made.path() + " " + made.kind() + " "
                                + (made.holders().size() + made.items()) + " "
                                + (made.waiters().size() + made.dead()))
                        .sorted()
                        .toList(),
                ROW.matcher(locks + person.get("queues").body())
                        .results()
                        .map(row -> row.group(1) + " " + row.group(2) + " "
                                + (row.group(3) == null
                                        ? row.group(5) + " " + row.group(6)
                                        : row.group(3) + " " + row.group(4)))
                        .sorted()
                        .toList());
        boolean lacksLock =
                tree.recipes.stream().anyMatch(made -> made.kind() != RecipeKind.QUEUE && !expected.contains(made));
        assertTrue(locks.contains("\"complete\":" + !lacksLock), locks);
    }

    private void assertMetrics() throws IOException {
        String metrics = page("/metrics");
        assertSum(
                metrics,
                "lock_holders",
                made -> made.kind().isBlocking() ? made.holders().size() : 0);
        assertSum(
                metrics,
                "lock_waiters",
                made -> made.kind().isBlocking() ? made.waiters().size() : 0);
        assertSum(
                metrics,
                "election_candidates",
                made -> made.kind().isBlocking() ? 0 : made.waiters().size());
        assertSum(metrics, "queue_items", Made::items);
        assertSum(metrics, "queue_dead_letters", Made::dead);
    }

    private void assertSum(String metrics, String name, ToIntFunction<Made> truth) {
        assertEquals(
                tree.recipes.stream().mapToInt(truth).sum(),
                metrics.lines()
                        .filter(line -> line.startsWith("pinfold_" + name + "{"))
                        .mapToInt(line -> Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)))
                        .sum(),
                name);
    }

    private void assertAlarms() throws IOException {
        Health health = MemberReport.parse(load()).orElseThrow().health();
        Set<AlarmKind> raised = health.alarms().stream().map(Alarm::kind).collect(Collectors.toSet());
        assertEquals(List.of(), health.unchecked());
        assertEquals(!tree.deadlocked().isEmpty(), raised.contains(AlarmKind.DEADLOCK));
        assertEquals(
                tree.recipes.stream().anyMatch(made -> made.items() > 0), raised.contains(AlarmKind.QUEUE_BACKLOG));
        assertEquals(tree.recipes.stream().anyMatch(made -> made.dead() > 0), raised.contains(AlarmKind.DEAD_LETTERS));
        String overview = anonymous.get("overview").body();
        assertTrue(overview.contains("\"state\":\"" + health.state(Health.State.HEALTHY) + "\""), overview);
        for (Alarm alarm : health.alarms()) {
            assertTrue(
                    page("/alarms").contains(("! " + alarm.kind() + " " + alarm.subject()).strip()), alarm::toString);
            assertTrue(overview.contains("\"subject\":\"" + alarm.subject() + "\""), alarm::toString);
        }
    }

    private void assertDiagnoses() throws IOException {
        PinfoldClient client = tree.clients.get(0);
        MemberReport report = MemberReport.parse(load()).orElseThrow();
        for (Made made : tree.recipes) {
            Diagnosis found = report.addTo(PathDiagnoser.examine(client, made.path()), client, "");
            String inConsole = ada.get("why?path=" + made.path()).body();
            String row = ada.get((made.kind() == RecipeKind.QUEUE ? "queues" : "locks"))
                    .body()
                    .replaceFirst(".*\\{\"path\":\"" + made.path() + "\",\"kind\":\"[^\"]*\",", "");
            boolean isDeadlocked = tree.deadlocked().contains(made.path());
            String about = made + " " + found + " " + inConsole;

            assertEquals(made.kind().toString(), found.kind(), about);
            assertEquals(
                    made.holders().size() + made.waiters().size(), found.seats().size(), about);
            assertEquals(List.of(), found.gaps(), about);
            assertEquals(isDeadlocked, found.hasDeadlock(), about);
            assertEquals(isDeadlocked, inConsole.contains("\"deadlock, if the same threads"), about);
            assertEquals(made.isAlarming(), found.faults().stream().anyMatch(ViewsAgreeTest::isAlarm), about);
            assertEquals(found.judgement().isGood(), inConsole.contains("\"faults\":[]}"), about);
            assertEquals(made.isAlarming(), row.startsWith("\"problems\""), about);
        }
    }

    private static boolean isAlarm(String fault) {
        return fault.startsWith("alarm ") || fault.startsWith("deadlock") || fault.contains("dead-letter queue");
    }

    private void assertNothingIsRevealed() throws IOException {
        List<String> answers =
                new ArrayList<>(List.of(page("/alarms"), page("/status"), page("/metrics"), load().toString()));
        for (String view :
                List.of("overview", "history", "locks", "jobs", "queues", "sessions", "changes", "find?path=/&text=")) {
            answers.add(anonymous.get(view).body());
        }
        for (PinfoldClient client : tree.clients) {
            answers.add(anonymous
                    .get("session?id=" + Json.hex(client.session().id()))
                    .body());
        }
        for (Made made : tree.recipes.stream().filter(tree::isPublic).toList()) {
            answers.add(anonymous.get("why?path=" + made.path()).body());
        }
        for (String secret : tree.secrets) {
            Pattern path = Pattern.compile("(?<![\\w/])" + secret + "\\b");
            answers.forEach(answer -> assertFalse(path.matcher(answer).find(), secret + " is in " + answer));
        }
    }
}
