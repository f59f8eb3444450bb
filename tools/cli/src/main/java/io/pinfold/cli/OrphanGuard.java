package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Ends a command and its descendants if this process is killed, so that they do not outlive the lease. A shell reads from a pipe that
 * the operating system closes when this process dies. Confined to the thread that runs the command.
 */
final class OrphanGuard implements AutoCloseable {
    private static final String SHELL = "/bin/sh";

    /**
     * Takes the grace period in seconds as its argument, and the command's PID as its first line of input. It ignores the signals that
     * a terminal sends to the whole process group. Linux lists children in {@code /proc}, and other systems have {@code pgrep}.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            read -r command || exit
            read -r _
            trees() { for pid; do echo $pid; trees $(cat /proc/$pid/task/*/children || pgrep -P $pid); done; }
            living() { for pid; do kill -0 $pid && echo $pid; done; }
            pids=$(trees $command) seconds=$1
            kill $pids
            while [ -n "$pids" ] && [ $((seconds -= 1)) -ge 0 ]; do sleep 1; pids=$(trees $(living $pids) | sort -u); done
            kill -9 $pids
            """;

    /** Null where there is no shell, as on Windows. */
    private final @Nullable Process shell;

    OrphanGuard(Duration grace) throws IOException {
        this.shell = Files.isExecutable(Path.of(SHELL))
                ? new ProcessBuilder(SHELL, "-c", SCRIPT, "guard", Long.toString(grace.toSeconds()))
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start()
                : null;
    }

    void guard(Child child) {
        if (shell != null) {
            try {
                OutputStream pipe = shell.getOutputStream();
                pipe.write((child.pid() + "\n").getBytes(US_ASCII));
                pipe.flush();
            } catch (IOException e) {
                // The shell was killed. The command already runs, so the caller must still wait for it.
            }
        }
    }

    @Override
    public void close() {
        if (shell != null) {
            shell.destroyForcibly(); // It sends the signal before it closes the pipe, so the script does not continue.
        }
    }
}
