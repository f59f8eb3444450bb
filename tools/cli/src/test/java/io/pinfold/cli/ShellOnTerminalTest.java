package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The shell on a terminal that {@code script} provides. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class ShellOnTerminalTest extends CommandScene {
    /** The requests for the terminal's attributes, for a status report and for the state of a mode. */
    private static final Pattern QUERY = Pattern.compile("\\e\\[[0-9;?>=]*(c|n|\\$p)");

    @Test
    void commandThatIsTypedDuringTheStartRunsBecauseTheShellSendsNoQuery() throws IOException {
        Path screen = dir.resolve("screen");
        String shell =
                "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -Dpinfold.terminal=true -Dpinfold.keyboard=true %s shell --connect %s"
                        .formatted(System.getProperty("java.home"), Main.class.getName(), server.connectString());
        ProcessBuilder builder = new ProcessBuilder("script", "-qec", shell, "/dev/null")
                .redirectErrorStream(true)
                .redirectOutput(screen.toFile());
        builder.environment()
                .putAll(Map.of(
                        "CLASSPATH",
                        System.getProperty("java.class.path"),
                        "SHELL",
                        "/bin/sh",
                        "TERM",
                        "xterm-256color",
                        "XDG_STATE_HOME",
                        dir.toString()));
        Process terminal = builder.start();
        try {
            terminal.getOutputStream().write("create /early\r".getBytes(US_ASCII));
            terminal.getOutputStream().flush();

            await().until(() -> client.exists("/early").isPresent());
            assertFalse(QUERY.matcher(Files.readString(screen)).find());
        } finally {
            terminal.descendants().forEach(ProcessHandle::destroyForcibly);
            terminal.destroyForcibly().onExit().join();
        }
    }
}
