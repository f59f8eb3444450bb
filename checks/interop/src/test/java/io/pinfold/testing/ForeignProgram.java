package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A running program with another library. Its output goes to a file. Not thread-safe. */
final class ForeignProgram implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Process process;
    private final Path output;

    private ForeignProgram(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    static ForeignProgram start(ProcessBuilder program, Path output) throws IOException {
        return new ForeignProgram(
                program.redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start(),
                output);
    }

    String output() {
        try {
            return Files.readString(output, UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** {@return whether it printed a line that begins so; fails if it ended without one} */
    boolean hasPrinted(String beginning) {
        boolean isRunning = process.isAlive();
        boolean found = output().lines().anyMatch(line -> line.startsWith(beginning));
        assertTrue(found || isRunning, () -> "it ended without \"" + beginning + "\":\n" + output());
        return found;
    }

    void awaitLine(String beginning) {
        await().atMost(PATIENCE).until(() -> hasPrinted(beginning));
    }

    /** Sends it an empty line. */
    void pressEnter() {
        send("");
    }

    void send(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new AssertionError("it ended too early:\n" + output(), e);
        }
    }

    /** {@return its exit code} */
    int awaitEnd() throws InterruptedException {
        assertTrue(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS), () -> "it did not end:\n" + output());
        return process.exitValue();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
