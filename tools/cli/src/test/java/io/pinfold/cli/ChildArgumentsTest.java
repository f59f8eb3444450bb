package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The command of {@code lock} and {@code elect} never loses an argument unnoticed. */
@DisabledOnOs(OS.WINDOWS) // the command is a shell script
@Tag("slow")
class ChildArgumentsTest extends CommandScene {
    private static final List<String> COMMANDS = List.of("lock", "elect");

    private Path job;
    private Path received;

    @BeforeEach
    void writeJob() throws IOException {
        received = dir.resolve("received");
        job = Files.writeString(dir.resolve("job"), "printf %s \"$*\" > " + received);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-h db",
                "-hdb",
                "-vh",
                "-V",
                "up --version 1.2",
                "--help",
                "-U me -h db",
                "-h -- a",
                "-v a b",
                "a --verbose b",
                "-v -5"
            })
    void optionThatIsMeantForTheCommandIsRefused(String arguments) {
        for (String command : COMMANDS) {
            Invocation run = run(command, "--wait 1m /x JOB " + arguments);

            assertEquals(2, run.exitCode(), run.err());
            assertEquals("", run.out());
            assertTrue(
                    run.err()
                            .contains("pinfold " + command + " -s " + server.connectString() + " --wait 1m /x -- sh "
                                    + job + " " + arguments + "\n"),
                    run.err());
            assertFalse(Files.exists(received));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /x JOB a --wait 1m          | a       | true
            /x JOB --wait=1m a          | a       | true
            /x JOB a -v                 | a       | true
            /x JOB -v --wait 1m a       | a       | true
            /x JOB -v -- a              | a       | true
            /x JOB -- -av -h            | -av -h  | true
            /x JOB a -5                 | a -5    | false
            -v /x --wait 1m JOB help    | help    | false
            --grace=1s /x -v JOB a      | a       | false
            /x -- JOB -v a -h --        | -v a -h -- | false
            -- /x JOB -h                | -h      | false
            """)
    void otherLinesRunAndWarnIfWordsWereRemoved(String line, String arguments, boolean warns) throws IOException {
        for (String command : COMMANDS) {
            Invocation run = run(command, line);

            assertEquals(0, run.exitCode(), run.err());
            assertEquals(arguments, Files.readString(received));
            assertEquals(warns, run.err().contains("warning"), run.err());
            assertEquals(warns, run.err().contains("runs as: sh " + job + " " + arguments + "\n"), run.err());
            Files.delete(received);
        }
    }

    @Test
    void valueThatIsAttachedToAnOptionIsNotTakenForHelp() {
        String servers = server.connectString().replace("127.0.0.1", "localhost");

        assertEquals(0, Invocation.of("lock", "/x", "true", "-s" + servers).exitCode());
    }

    @Test
    void correctedLineCanBePastedIntoAShell() {
        Invocation run = invoke("lock", "/x", "grep", "-v", "it's $HOME", "");

        assertTrue(run.err().contains("/x -- grep -v 'it'\\''s $HOME' ''\n"), run.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "/x --wait 1m -h", "--help /x JOB"})
    void helpBeforeTheCommandShowsTheDelimiter(String line) {
        for (String command : COMMANDS) {
            Invocation run = run(command, line);

            assertEquals(0, run.exitCode(), run.err());
            assertTrue(run.out().startsWith("Usage: pinfold " + command + " [OPTIONS] PATH -- COMMAND..."), run.out());
        }
    }

    private Invocation run(String command, String line) {
        return invoke(
                command,
                Stream.of(line.split(" "))
                        .flatMap(word -> word.equals("JOB") ? Stream.of("sh", job.toString()) : Stream.of(word))
                        .toArray(String[]::new));
    }
}
