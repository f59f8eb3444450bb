package io.pinfold.packaging;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** The dashboard and the alerts use only metrics that a server has. */
@Timeout(180)
class MonitoringTest {
    private static final Path DIRECTORY = Path.of("src/monitoring");
    /** What is no name of a metric: texts, labels, ranges, and the labels after "by". */
    private static final Pattern OTHER = Pattern.compile("\"[^\"]*\"|\\{[^}]*}|\\[[^]]*]|\\bby \\([^)]*\\)");

    private static final Pattern NAME = Pattern.compile("\\b[a-z_][a-z0-9_]*\\b(?!\\s*\\()");
    private static final Set<String> WORDS =
            Set.of("or", "and", "unless", "up"); // Prometheus itself has the metric "up"

    @TempDir
    private Path dir;

    @Test
    @Tag("slow")
    void everyMetricOfTheDashboardAndTheAlertsExists() throws Exception {
        Set<String> used = new TreeSet<>();
        for (String expression : expressions(new Yaml().load(Files.readString(DIRECTORY.resolve("grafana.json"))))) {
            names(expression, used);
        }
        for (String expression : expressions(new Yaml().load(Files.readString(DIRECTORY.resolve("alerts.yaml"))))) {
            names(expression, used);
        }
        assertTrue(used.size() > 20, used.toString());

        used.removeAll(metricsOfALeader());

        assertEquals(Set.of(), used);
    }

    @Test
    void dashboardShowsOnlyTheChosenJob() throws IOException {
        for (String expression : expressions(new Yaml().load(Files.readString(DIRECTORY.resolve("grafana.json"))))) {
            Set<String> metrics = new TreeSet<>();
            names(expression, metrics);
            metrics.forEach(metric -> assertTrue(expression.contains(metric + "{job=\"$job\""), expression));
        }
    }

    /** {@return the values of all keys "expr"; JSON is YAML, too} */
    private static List<String> expressions(Object part) {
        List<String> found = new ArrayList<>();
        if (part instanceof Map<?, ?> map) {
            map.forEach(
                    (key, value) -> found.addAll(key.equals("expr") ? List.of((String) value) : expressions(value)));
        } else if (part instanceof List<?> list) {
            list.forEach(each -> found.addAll(expressions(each)));
        }
        return found;
    }

    private static void names(String expression, Set<String> found) {
        String rest = OTHER.matcher(expression).replaceAll(" ");
        Set<String> names = NAME.matcher(rest)
                .results()
                .map(match -> match.group())
                .filter(name -> !WORDS.contains(name))
                .collect(Collectors.toSet());
        assertFalse(names.isEmpty() && !expression.contains("up{"), expression);
        found.addAll(names);
    }

    private Set<String> metricsOfALeader() throws IOException, InterruptedException {
        try (Ensemble ensemble = Ensemble.builder(3)
                .dataDir(dir)
                .config(config -> config.withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
                .start()) {
            return await().atMost(Duration.ofSeconds(50))
                    .until(
                            () -> metrics(ensemble.server(ensemble.awaitLeader(Duration.ofSeconds(30)))),
                            metrics -> metrics.contains("leader_uptime")
                                    && metrics.contains("pinfold_lock_waiters")); // it may lose the others meanwhile
        }
    }

    private static Set<String> metrics(PinfoldServer server) throws IOException, InterruptedException {
        URI address = URI.create("http://127.0.0.1:" + server.adminAddress().getPort() + "/metrics");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .map(line -> line.replaceFirst("^# TYPE ", "")) // of those with a value in other configurations, too
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceFirst("[{ ].*", ""))
                .collect(Collectors.toSet());
    }
}
