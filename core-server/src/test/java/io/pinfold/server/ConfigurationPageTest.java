package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares the table in {@link Setting} with the tables of the manual. */
class ConfigurationPageTest {
    private static final Path PAGE = Path.of("../docs/operations/configuration.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    /** The server reads these keys and families of keys without a {@link Setting}. */
    private static final Set<String> READ_ELSEWHERE =
            Set.of("dynamicConfigFile", "server.N", "superUser.N", "ssl.*", "ssl.quorum.*");

    @Test
    void everySettingIsInTheManual() throws IOException {
        Set<String> undocumented = new TreeSet<>(Setting.keys());
        undocumented.removeAll(documentedKeys());

        assertEquals(Set.of(), undocumented, "Add these keys to " + PAGE);
    }

    @Test
    void everyKeyInTheManualIsASetting() throws IOException {
        Set<String> unknown = documentedKeys();
        unknown.removeAll(Setting.keys());

        assertEquals(READ_ELSEWHERE, unknown);
    }

    /** {@return the keys in the first columns of the tables, except for the one that spells out the TLS families} */
    private static Set<String> documentedKeys() throws IOException {
        return Files.readAllLines(PAGE).stream()
                .takeWhile(line -> !line.equals("### TLS keys"))
                .filter(line -> line.startsWith("| `"))
                .flatMap(row ->
                        CODE.matcher(row.substring(0, row.indexOf('|', 1))).results())
                .map(key -> key.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
