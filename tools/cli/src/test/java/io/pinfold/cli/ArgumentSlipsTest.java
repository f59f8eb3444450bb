package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither an accidental {@code -h} nor an unset variable looks like success. */
@Tag("slow")
class ArgumentSlipsTest extends CommandScene {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "status OWN -h db",
                "status OWN -hdb",
                "-h db status OWN",
                "-hdb status OWN",
                "-h db -p 2181 ls OWN /",
                "-h db queue list OWN /a",
                "-h db lock OWN /a -- df --help",
                "status -h db -p 2181 OWN",
                "backup OWN -h db FILE",
                "set OWN /a -hello",
                "set OWN /a -sh",
                "shell OWN -h db ls /",
                "lock OWN -h db /a -- df -h",
                "lock OWN -h db /a -- df --help",
                "config -h db check FILE",
                "config check -h FILE"
            })
    void shortHelpBeforeOtherWordsIsRefused(String line) {
        Invocation run = run(line);
        assertEquals(2, run.exitCode(), run.err());
        assertEquals("", run.out());
        assertTrue(run.err().contains("--connect"), run.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status OWN -h",
                "set OWN /a -h",
                "status --help OWN",
                "-h",
                "-h status OWN",
                "-h queue list",
                "--help db status OWN",
                "config check -h",
                "restore OWN --dry-run= --help",
                "status -V OWN"
            })
    void requestForHelpOrTheVersionSucceeds(String line) {
        Invocation run = run(line);
        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.out().startsWith(line.contains("-V") ? "pinfold " : "Usage: "), run.out());
    }

    @ParameterizedTest
    @CsvSource({
        "restore OWN --replace --dry-run= FILE, --dry-run",
        "status OWN --strict=, --strict",
        "create OWN /a -e=, --ephemeral"
    })
    void emptyFlagIsRefused(String line, String flag) {
        Invocation run = run(line);
        assertEquals(2, run.exitCode(), run.err());
        assertTrue(run.err().contains(flag + " has an empty value"), run.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "-hello", "--stat="})
    void dataAfterTheDelimiterIsStored(String data) {
        try (PinfoldClient reader = PinfoldClient.connect(server.connectString())) {
            reader.create("/data" + data, null);
            assertEquals(
                    0, run("set OWN --stat=false -- /data" + data + " " + data).exitCode());
            assertEquals(data, new String(reader.get("/data" + data).data(), UTF_8));
        }
    }

    @Test
    void emptyDataDirectoryIsTheWorkingDirectoryWithAWarning() {
        String file = dir.resolve("file").toString();
        Invocation empty = Invocation.of("backup", "--connect", server.connectString(), "--data", "", file);
        Invocation dot = run("backup OWN --data . FILE");
        assertEquals(dot.exitCode(), empty.exitCode());
        assertTrue(empty.err().startsWith("pinfold: warning: --data is empty"), empty.err());
        assertEquals(dot.err().lines().count() + 1, empty.err().lines().count());
    }

    private Invocation run(String line) {
        return Invocation.of(Stream.of(line.split(" "))
                .map(word -> word.replace("OWN", "--connect=" + server.connectString())
                        .replace("FILE", dir.resolve("file").toString()))
                .toArray(String[]::new));
    }
}
