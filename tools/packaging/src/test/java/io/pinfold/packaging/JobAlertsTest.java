package io.pinfold.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Evaluates the alerts that the Spring Boot reference advises for a daily job. Each series has one sample per hour, in the
 * notation of {@code promtool}, and belongs to one instance.
 */
@Timeout(300)
@Tag("long")
class JobAlertsTest {
    private static final Path REFERENCE = Path.of("../../docs/spring-boot-reference.md");

    @TempDir
    private Path dir;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            instances take turns                | 0x72             | NaNx47 172800x24 | 72  | false
            a deployment between two runs       | 0x11 stale       | _x12 NaNx11      | 23  | false
            the job works after a deployment    | 0x11 stale       | _x12 NaNx11 86400x23 | 47 | false
            a deployment has broken the job     | 0x11 stale       | _x12 NaNx60      | 27  | true
            it is still broken six days later   | 0x11 stale       | _x12 NaNx200     | 150 | true
            a restart in place has broken it    | 0x11 NaNx60      | NaNx72           | 27  | true
            the job is no longer called         | 0x11 stale       | _x72             | 27  | true
            """)
    void lateSuccess(String story, String first, String second, int hour, boolean fires) throws Exception {
        assertAlert("pinfold_job_last_success_seconds", List.of(first, second), hour, fires);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no failure                          | 0x10     | 5 | false
            a run has just failed               | 0x4 1x5  | 5 | true
            the first call of an instance fails | _x5 1x5  | 5 | true
            the failure is long past            | 0x4 1x5  | 8 | false
            a restart has reset the counter     | 3x4 0x5  | 5 | false
            """)
    void failure(String story, String series, int hour, boolean fires) throws Exception {
        assertAlert("pinfold_job_failures_total", List.of(series), hour, fires);
    }

    private void assertAlert(String metric, List<String> instances, int hour, boolean fires) throws Exception {
        List<Object> input = new ArrayList<>();
        for (String values : instances) {
            String series = "%s{name=\"report\",instance=\"%d\"}".formatted(metric, input.size());
            input.add(
                    Map.of("series", series, "values", values.replace("NaNx", "NaN+0x"))); // promtool cannot repeat NaN
        }
        Map<String, Object> check = Map.of(
                "expr", "group by (name) (" + advisedAlert(metric) + ")",
                "eval_time", hour + "h",
                "exp_samples", fires ? List.of(Map.of("labels", "{name=\"report\"}", "value", 1)) : List.of());
        Map<String, Object> test = Map.of("interval", "1h", "input_series", input, "promql_expr_test", List.of(check));

        AlertRules.assertPromtoolPasses(Map.of("evaluation_interval", "1h", "tests", List.of(test)), dir);
    }

    private static String advisedAlert(String metric) throws IOException {
        return Pattern.compile("\\| `([^`]*" + metric + "[^`]*)` \\|")
                .matcher(Files.readString(REFERENCE))
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElseThrow(() -> new AssertionError("The reference has no alert on " + metric));
    }
}
