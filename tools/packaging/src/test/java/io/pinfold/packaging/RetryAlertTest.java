package io.pinfold.packaging;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Evaluates the manual's alert for a queue whose items keep failing. Each series has one sample per minute, in the notation of
 * {@code promtool}, and belongs to one member.
 */
@Timeout(300)
@Tag("long")
class RetryAlertTest {
    private static final Path PAGE = Path.of("../../docs/recipes/queue-retries.md");

    @TempDir
    private Path dir;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no item fails                        | /queues/hooks | 0x60                 | 0x60      | 60 | false
            one item waits for its retries       | /queues/hooks | 0x9 1x50             | 0x9 1x50  | 41 | true
            scrapes find it during its retries   | /queues/hooks | 1x5 0 1x7 0 1x15 0x1 | _x35      | 31 | true
            the receiver was down for a moment   | /queues/hooks | 0x9 500x14 0x40      | _x65      | 41 | false
            the receiver is back                 | /queues/hooks | 9x50 0x10            | 9x50 0x10 | 57 | false
            another member continues the series  | /queues/hooks | 9x19 stale           | _x20 9x20 | 31 | true
            another queue has delayed puts       | /reminders    | 9x60                 | 9x60      | 60 | false
            """)
    void retries(String story, String path, String first, String second, int minute, boolean fires) throws Exception {
        String rule = Pattern.compile("(?s)```yaml\n(- alert: WebhooksKeepFailing\n.*?)```")
                .matcher(Files.readString(PAGE))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Path rules =
                Files.writeString(dir.resolve("rules.yaml"), "groups:\n- name: example\n  rules:\n" + rule.indent(2));
        Map<String, Object> check = Map.of(
                "alertname",
                "WebhooksKeepFailing",
                "eval_time",
                minute + "m",
                "exp_alerts",
                fires ? List.of(Map.of("exp_labels", Map.of())) : List.of());
        Map<String, Object> test = Map.of(
                "interval", "1m",
                "input_series", List.of(series(path, 1, first), series(path, 2, second)),
                "alert_rule_test", List.of(check));

        AlertRules.assertPromtoolPasses(
                Map.of("rule_files", List.of(rules.toString()), "evaluation_interval", "1m", "tests", List.of(test)),
                dir);
    }

    private static Map<String, String> series(String path, int member, String values) {
        String name = "pinfold_queue_delayed_items{path=\"%s\",instance=\"%d\"}".formatted(path, member);
        return Map.of("series", name, "values", values);
    }
}
