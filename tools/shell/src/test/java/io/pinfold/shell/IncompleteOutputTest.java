package io.pinfold.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/** Commands whose output a disk or a reader does not take. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class IncompleteOutputTest extends ShellScene {
    /** The program of another process. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            CommandLine program = new CommandLine(CommandLine.Model.CommandSpec.create());
            ZnodeCommands.add(program, "get", Options::new);
            program.setExecutionExceptionHandler((e, line, parsed) -> {
                System.err.println(e.getMessage());
                return 1;
            });
            System.exit(program.execute(args));
        }
    }

    private static Process get(ProcessBuilder.Redirect output) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        "get",
                        "--connect",
                        server.connectString(),
                        "/data")
                .redirectOutput(output)
                .start();
    }

    @Test
    void copyOnAFullDiskFailsAndAClosedPipeIsNoFailure() throws IOException, InterruptedException {
        client.create("/data", new byte[500_000]);

        Process full = get(ProcessBuilder.Redirect.to(new File("/dev/full")));
        String complaint = new String(full.getErrorStream().readAllBytes(), UTF_8);
        assertEquals(1, full.waitFor(), complaint);
        assertTrue(complaint.contains("standard output"), complaint);

        Process piped = get(ProcessBuilder.Redirect.PIPE);
        assertEquals(0, piped.getInputStream().read());
        piped.getInputStream().close();
        assertEquals("", new String(piped.getErrorStream().readAllBytes(), UTF_8));
        assertEquals(0, piped.waitFor());
    }
}
