package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file that is far too large is refused with the limit, also by a command with a small heap. */
@Tag("slow")
class WrongFileTest extends CommandScene {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            32 MB | publish /a --connect SERVER --file
            1 MB  | create /a --connect SERVER --file
            32 MB | config check
            32 MB | ls / --connect SERVER --auth-file
            32 MB | ls / --connect SERVER --tls-trust
            """)
    void fileOf300MegabytesIsRefused(String limit, String command) throws IOException, InterruptedException {
        Path file = Files.createTempFile(dir, "huge", null);
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(300_000_000);
        }

        assertRefused("limit of " + limit, command + " " + file);
    }

    @Test
    void thirtyThousandNewKeysAreRefused() throws IOException, InterruptedException {
        Path file = Files.write(
                dir.resolve("many"),
                IntStream.range(0, 30_000).mapToObj(i -> "key" + i + "=" + i).toList());

        assertRefused("limit is 1 MB", "publish /many --parents --connect SERVER --file " + file);
    }

    @ParameterizedTest
    @CsvSource({"1, limit of 8 MB", "31000, limit is 1 MB"})
    void valueOf31MegabytesIsRefused(int lines, String reason) throws IOException, InterruptedException {
        Path file = Files.writeString(dir.resolve("value"), "key=");
        Files.writeString(
                file, ("x".repeat(31_000_000 / lines) + "\\\n ").repeat(lines) + "x", StandardOpenOption.APPEND);

        assertRefused(reason, "publish /value --parents --connect SERVER --file " + file);
    }

    private void assertRefused(String reason, String command) throws IOException, InterruptedException {
        Invocation run = Invocation.withHeap(
                128, dir, command.replace("SERVER", server.connectString()).split(" "));

        assertEquals(2, run.exitCode(), run::toString);
        assertTrue(run.err().contains(reason), run::toString);
    }
}
