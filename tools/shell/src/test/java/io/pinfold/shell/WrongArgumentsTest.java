package io.pinfold.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mistyped, misplaced or empty argument does not destroy data. */
class WrongArgumentsTest extends ShellScene {
    @BeforeEach
    void createZnode() {
        client.create("/a", "old".getBytes(UTF_8));
    }

    @AfterEach
    void deleteZnode() {
        client.exists("/a").ifPresent(stat -> client.deleteRecursively("/a"));
    }

    @ParameterizedTest
    @CsvSource({
        "set, /a --fiel=app.json, --file",
        "set, --fil=app.json /a, --file",
        "set, /a --files app.json, --file",
        "set, /a --File=app.json, --file",
        "set, /a ---file=app.json, --file",
        "set, /a -s --hlep --, --help",
        "set, /a --conect=other, --connect",
        "create, /a/b --parnets, --parents"
    })
    void mistypedOptionIsRefused(String command, String arguments, String option) {
        Run run = run(command, arguments.split(" "));

        assertEquals(2, run.exitCode());
        assertTrue(run.err().contains("did you mean " + option + "?"), run.err());
        assertEquals("old", data());
        assertTrue(client.children("/a").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--filter=x", "--fi", "--elif", "--ifel", "--f", "--server=x", "--parent", "---", "fiel"})
    void otherTextIsData(String text) {
        assertEquals(0, run("set", "/a", text).exitCode());
        assertEquals(text, data());
    }

    @Test
    void everythingAfterTheDelimiterIsData() {
        assertEquals(0, run("set", "/a", "--", "--fiel=x").exitCode());
        assertEquals("--fiel=x", data());
    }

    @Test
    void valueOfAnOptionMayResembleAnOption() {
        assertEquals(
                "--file --fiel: there is no such file",
                run("set", "/a", "-sf", "--fiel").err().strip());
    }

    @Test
    void shellAppliesTheSameRules() {
        assertEquals(1, script("set /a --fiel=x").exitCode());
        assertEquals("old", data());
        assertEquals(0, run("shell", "set", "/a", "--", "--fiel=x").exitCode());
        assertEquals("--fiel=x", data());
    }

    @Test
    void strayNumberDoesNotOverrideTheExpectedVersion() {
        assertEquals(2, run("delete", "/a", "-v", "1", "0").exitCode());
        assertEquals("old", data());
        assertEquals(0, run("delete", "/a", "-v", "0", "0").exitCode());
    }

    @Test
    void emptyConnectStringDoesNotSelectTheInitialServers() {
        Run run = script("connect \"\"\ndeleteall /a");

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("The connect string is empty"), run.err());
        assertEquals("old", data());
    }

    @ParameterizedTest
    @CsvSource({
        "set /a -hello, -h means --help",
        "set /a bmV3 --base64=, --base64 has an empty value",
        "reconfig -remove 3 -v \"\", -v needs",
        "reconfig -remove 3 -v 0x1, -v needs"
    })
    void shellRefusesASlipAndContinues(String line, String reason) {
        assertEquals(1, script(line).exitCode());
        Run run = script(line + "\nget /a");
        assertTrue(run.err().contains(reason), run.err());
        assertEquals("old", run.out().strip());
    }

    @Test
    void scriptMayBeginWithAByteOrderMark() {
        assertEquals(0, script("\uFEFFset /a \uFEFFnew").exitCode());
        assertEquals("\uFEFFnew", data());
    }

    @Test
    void dataAndItsEncodingAreNotIgnoredBesideAFile(@TempDir Path directory) throws IOException {
        String file = Files.writeString(directory.resolve("data"), "bmV3").toString();
        assertEquals(
                2,
                run("create", "/a/b", "data", "world:anyone:r", "--file", file).exitCode());
        assertEquals(2, run("set", "/a", "--base64", "--file", file).exitCode());
        assertEquals("old", data());
        assertEquals(0, run("create", "/a/b", "world:anyone:r", "--file", file).exitCode());
    }

    @Test
    void reconfigNamesTheMistypedLineOfAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("members"), "server.1=a:1:2 # café\nsever.2=b:1:2");
        Run run = run("shell", "reconfig", "-file", file.toString());
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains(file + ": line 2 "), run.err());
    }

    @Test
    void reconfigSaysWhyItCannotReadAFile(@TempDir Path directory) {
        Path file = directory.resolve("missing");
        Run run = run("shell", "reconfig", "-file", file.toString());
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains(file + " cannot be read: there is no such file"), run.err());
    }

    private static String data() {
        return new String(client.get("/a").data(), UTF_8);
    }
}
