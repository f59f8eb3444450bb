package io.pinfold.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** Records what members answer to scrapes, and lets {@code promtool test rules} evaluate the alerting rules on that. Not thread-safe. */
final class AlertRules {
    private static final Path FILE = Path.of("src/monitoring/alerts.yaml").toAbsolutePath();
    /** The interval of scrapes and evaluations. */
    private static final int STEP_SECONDS = 15;

    private static final Pattern SAMPLE = Pattern.compile("([\\w:]+)(?:\\{(.*)})? (\\S+)");

    private record Series(String name, String labels) {}

    private final String rules;
    /** The value of each series at each step. Series that no rule mentions are left out. */
    private final Map<Series, TreeMap<Integer, String>> samples = new HashMap<>();

    private int steps;

    AlertRules() throws IOException {
        rules = Files.readString(FILE);
    }

    List<String> names() {
        return Pattern.compile("- alert: (\\w+)")
                .matcher(rules)
                .results()
                .map(alert -> alert.group(1))
                .toList();
    }

    /**
     * Lets time pass in which the members do not change.
     *
     * @param answers the metrics of each member; null for one that does not answer
     */
    void pass(Duration time, List<@Nullable String> answers) {
        int end = steps + (int) (time.toSeconds() / STEP_SECONDS);
        for (int member = 1; member <= answers.size(); member++) {
            String answer = answers.get(member - 1);
            for (String line :
                    (answer == null ? "up 0" : answer + "\nup 1").lines().toList()) {
                Matcher sample = SAMPLE.matcher(line);
                if (sample.matches() && rules.contains(sample.group(1))) {
                    String labels =
                            "instance=\"" + member + "\"" + (sample.group(2) == null ? "" : "," + sample.group(2));
                    Map<Integer, String> values =
                            samples.computeIfAbsent(new Series(sample.group(1), labels), first -> new TreeMap<>());
                    for (int step = steps; step < end; step++) {
                        values.put(step, sample.group(3));
                    }
                }
            }
        }
        steps = end;
    }

    /**
     * Asserts which alerts have fired so far, and that none would have fired for a ZooKeeper server with the same metrics.
     *
     * @param tolerated the alerts that may or may not have fired
     */
    void assertFired(Set<String> expected, Set<String> tolerated, Path scratch)
            throws IOException, InterruptedException {
        List<Object> tests = List.of(
                test("pinfold", series -> true, expected, tolerated),
                test(
                        "zookeeper",
                        series -> !series.name.startsWith("pinfold_"),
                        Set.of(),
                        Set.of("PinfoldNotMonitored")));
        assertPromtoolPasses(
                Map.of(
                        "rule_files",
                        List.of(FILE.toString()),
                        "evaluation_interval",
                        STEP_SECONDS + "s",
                        "tests",
                        tests),
                scratch);
    }

    /** Runs {@code promtool test rules} on a test file with this content. */
    static void assertPromtoolPasses(Map<String, Object> content, Path scratch)
            throws IOException, InterruptedException {
        Path file = Files.writeString(scratch.resolve("rules-test.yaml"), new Yaml().dump(content));
        Process promtool;
        try {
            promtool = new ProcessBuilder("promtool", "test", "rules", file.toString())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            promtool = abort("There is no promtool; Debian's package prometheus has it");
        }
        String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, promtool.waitFor(), output);
    }

    private Map<String, Object> test(
            String job, Predicate<Series> isScraped, Set<String> expected, Set<String> tolerated) {
        List<Object> input = new ArrayList<>();
        samples.forEach((series, values) -> {
            if (isScraped.test(series)) {
                String selector = series.name + "{job=\"" + job + "\"," + series.labels + "}";
                input.add(Map.of("series", selector, "values", notation(values)));
            }
        });
        String end = (steps - 1) * STEP_SECONDS + "s";
        String fired = "group by (alertname) (max_over_time(ALERTS{alertstate=\"firing\",alertname!~\"%s\"}[%s]))"
                .formatted(String.join("|", tolerated), end);
        List<Object> alerts = new ArrayList<>();
        expected.forEach(name -> alerts.add(Map.of("labels", "{alertname=\"" + name + "\"}", "value", 1)));
        return Map.of(
                "name",
                job,
                "interval",
                STEP_SECONDS + "s",
                "input_series",
                input,
                "promql_expr_test",
                List.of(Map.of("expr", fired, "eval_time", end, "exp_samples", alerts)));
    }

    /** Prometheus marks a series as stale at the first scrape that lacks it. */
    private String notation(Map<Integer, String> values) {
        List<String> words = new ArrayList<>();
        for (int step = 0; step < steps; step++) {
            words.add(values.getOrDefault(step, values.containsKey(step - 1) ? "stale" : "_"));
        }
        return String.join(" ", words);
    }
}
