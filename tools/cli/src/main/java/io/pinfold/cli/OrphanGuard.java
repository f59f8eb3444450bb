package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Ends the processes of a command if this process is killed, so that they do not outlive the lease. A shell reads from a pipe that the
 * operating system closes when this process dies. Confined to the thread that runs the command.
 */
final class OrphanGuard implements AutoCloseable {
    private static final String SHELL = "/bin/sh";

    /** Runs its arguments outside this process's group, which a scheduler may kill as a whole. macOS has no {@code setsid}. */
    private static final String DETACH = "command -v setsid >/dev/null && exec setsid \"$@\"; exec \"$@\"";

    /**
     * Finds the command's processes as {@link Child} does, beginning with the PIDs in its last line of input. It always requires the mark,
     * because the ID of the session can be reused once this process is dead. It ignores the signals that a service manager sends to all
     * processes, and prints a line when it is ready. Linux lists children in {@code /proc}, and other systems have {@code pgrep}.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            seconds=$1 session=$2 mark=$3 pids=
            echo
            while read -r line; do pids=$line; done
            children() { cat /proc/"$1"/task/*/children || pgrep -P "$1"; }
            trees() { for pid; do echo "$pid"; trees $(children "$pid"); done; }
            living() { for pid; do kill -0 "$pid" && echo "$pid"; done; }
            environments() { grep -l ") . [0-9]* [0-9]* $session " /proc/[0-9]*/stat | sed 's/stat$/environ/'; }
            marked() { grep -l "$mark" /dev/null $(environments) | cut -d / -f 3; }
            search() { pids=$(trees $(living $pids $(marked) | sort -u) | sort -u); [ -n "$pids" ]; }
            search && kill $pids
            while search && [ $((seconds -= 1)) -ge 0 ]; do sleep 1; done
            kill -9 $pids
            search && kill -9 $pids
            """;

    /** Null where there is no shell, as on Windows. */
    private final @Nullable Process shell;

    OrphanGuard(RunMark mark, Duration grace) throws IOException {
        this.shell = Files.isExecutable(Path.of(SHELL)) ? start(mark, grace) : null;
    }

    private static Process start(RunMark mark, Duration grace) throws IOException {
        String seconds = Long.toString(grace.toSeconds());
        Process shell = new ProcessBuilder(
                        SHELL, "-c", DETACH, "detach", SHELL, "-c", SCRIPT, "guard", seconds, mark.session(), mark.id())
                .redirectError(Redirect.DISCARD)
                .start();
        if (shell.getInputStream().read() < 0) {
            throw new IOException("the helper in " + SHELL + " that guards the command has ended at its start");
        }
        return shell;
    }

    /** {@return whether a process is this guard} Without {@code setsid}, it shares the session of the command. */
    boolean is(ProcessHandle process) {
        return shell != null && shell.pid() == process.pid();
    }

    /** Replaces the processes that the guard knows. It must forget those that have ended, because others may get their PIDs. */
    void guard(Collection<ProcessHandle> processes) {
        if (shell != null) {
            String line =
                    processes.stream().map(each -> Long.toString(each.pid())).collect(joining(" ", "", "\n"));
            try {
                OutputStream pipe = shell.getOutputStream();
                pipe.write(line.getBytes(US_ASCII));
                pipe.flush();
            } catch (IOException _) {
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
