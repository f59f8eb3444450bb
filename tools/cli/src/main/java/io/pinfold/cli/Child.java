package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pinfold.shell.UserLocale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * A command that runs as a child of this process, with this process's input and output, and all that it started in turn.
 * Confined to the thread that started it.
 */
final class Child {
    /** For processes that were killed to be gone. */
    private static final Duration BURIAL = Duration.ofSeconds(2);

    private static final long POLL_NANOS = 20_000_000L;

    private final Process root;
    /** Everybody who was seen: whose parent is gone cannot be found any more. */
    private final Set<ProcessHandle> family = new LinkedHashSet<>();

    private Child(Process root) {
        this.root = root;
    }

    /** Starts a command with more in its environment. */
    static Child start(List<String> command, Map<String, String> more) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().putAll(more);
        return new Child(UserLocale.start(builder));
    }

    long pid() {
        return root.pid();
    }

    /** {@return the exit code, when the command has ended; 128 and more for a signal} */
    CompletableFuture<Integer> ended() {
        return root.onExit().thenApply(Process::exitValue);
    }

    /** Asks the command to end, as a signal to this process did; what it started is its own affair at first. */
    void terminate() {
        recordFamily();
        root.destroy();
    }

    /** Sees to it that nothing of the command is left: asks, and after a while, or when interrupted, does not ask. */
    void end(Duration grace) throws InterruptedException {
        recordFamily();
        family.forEach(ProcessHandle::destroy);
        boolean gone = false;
        try {
            gone = areGone(grace);
        } finally {
            if (!gone) {
                recordFamily();
                family.forEach(ProcessHandle::destroyForcibly);
            }
        }
        if (!gone) {
            areGone(BURIAL);
        }
    }

    private void recordFamily() {
        family.add(root.toHandle());
        root.descendants().forEach(family::add);
    }

    private boolean areGone(Duration within) throws InterruptedException {
        long begun = System.nanoTime();
        while (family.stream().anyMatch(Child::runs)) {
            if (System.nanoTime() - begun >= within.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
        return true;
    }

    /**
     * {@return whether a process still does something} One that has ended exists until its parent asks for its exit code; the first
     * process of a container often never does.
     */
    static boolean runs(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        try {
            String stat = Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"), ISO_8859_1);
            return !stat.startsWith(") Z", stat.lastIndexOf(')'));
        } catch (IOException e) {
            return process.isAlive(); // another operating system, or it has just ended
        }
    }
}
