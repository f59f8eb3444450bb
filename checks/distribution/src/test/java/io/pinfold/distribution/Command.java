package io.pinfold.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lines that a shell executes, and the file with their output. Closing kills the shell and what it started. */
record Command(String lines, Process shell, Path log) implements AutoCloseable {
    /** In CI, a release build competes with all other parts for the CPUs. */
    private static final Duration PATIENCE = Duration.ofHours(1);

    /** Waits for the end. */
    int exitCode() throws InterruptedException {
        assertTrue(shell.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), this::toString);
        return shell.exitValue();
    }

    /** {@return the output, after a successful end} */
    String result() throws InterruptedException {
        assertEquals(0, exitCode(), this::toString);
        return output();
    }

    /** {@return the first match in the output, as soon as there is one} */
    Matcher awaitOutput(String regex) {
        Pattern pattern = Pattern.compile(regex);
        await(regex + " from " + lines)
                .atMost(Duration.ofMinutes(5))
                .until(() -> !shell.isAlive() || pattern.matcher(output()).find());
        Matcher match = pattern.matcher(output());
        assertTrue(match.find(), () -> "No " + regex + " from " + this);
        return match;
    }

    String output() {
        try {
            return new String(Files.readAllBytes(log), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (shell.isAlive()) {
            List<ProcessHandle> all = Stream.concat(Stream.of(shell.toHandle()), shell.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroyForcibly);
            shell.onExit().join();
        }
    }

    @Override
    public String toString() {
        return lines + "\n" + output();
    }
}
