package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a block of the manual in a shell, in a directory that has {@code ./pinfold}, and with a stand-in for {@code systemctl}. */
final class PrintedCommands {
    /** Added to the environment of the shell. */
    final Map<String, String> environment = new HashMap<>();

    private final Path directory;

    PrintedCommands(Path directory) throws IOException {
        this.directory = directory;
        script(
                "pinfold",
                "exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC %s \"$@\""
                        .formatted(System.getProperty("java.home"), Main.class.getName()));
        script("systemctl", """
                case "$*" in
                  'stop pinfold') kill "$SERVER_PID"; while kill -0 "$SERVER_PID" 2>/dev/null; do sleep 0.1; done ;;
                  *) echo "systemctl $* is not imitated" >&2; exit 1 ;;
                esac
                """);
        environment.put("CLASSPATH", System.getProperty("java.class.path"));
        environment.put("PATH", directory + ":" + System.getenv("PATH"));
    }

    /** {@return the first block of shell commands after a heading of a page in {@code docs/operations}} */
    static String block(String page, String heading) throws IOException {
        Matcher block = Pattern.compile("(?s)# " + Pattern.quote(heading) + "\n.*?```shell\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/operations", page)));
        assertTrue(block.find(), page + " has no commands under " + heading);
        return block.group(1);
    }

    /** @param serverPid the process that {@code systemctl} knows as the service */
    Invocation run(String commands, long serverPid) throws IOException, InterruptedException {
        Path out = directory.resolve("shell.out");
        Path err = directory.resolve("shell.err");
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", commands)
                .directory(directory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("SERVER_PID", Long.toString(serverPid));
        Process shell = builder.start();
        try {
            return new Invocation(shell.waitFor(), Files.readString(out), Files.readString(err));
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
        }
    }

    private void script(String name, String body) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + body + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
