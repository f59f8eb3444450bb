package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Freshness;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file with the last known configuration. */
@Tag("slow")
class LastGoodFileTest {
    private static final Path OPEN_FILES = Path.of("/proc/self/fd");
    /** The flag of Linux for files whose writes reach the disk before they return. */
    private static final int DSYNC = 010000;

    private static final int LONG_WRITE = 8 << 20;

    @TempDir
    private Path directory;

    /** After a power failure, processes start without a server: then the file must have the old data or the new ones. */
    @Test
    void dataAreOnTheDiskBeforeTheyReplaceTheFile() {
        assumeTrue(Files.isDirectory(OPEN_FILES));
        KeyPaths keys = new KeyPaths("/config");
        TreeMap<String, ConfigEntry> entries = new TreeMap<>();
        entries.put("key", new ConfigEntry("key", new byte[LONG_WRITE], 0, 0, 0));
        ConfigSnapshot snapshot = new ConfigSnapshot(keys, 1, true, entries);
        LastGoodFile file =
                new LastGoodFile(directory.resolve("last-good"), keys, Runnable::run, UnaryOperator.identity());
        CompletableFuture<Integer> flags = CompletableFuture.supplyAsync(this::flagsOfTheNewFile);

        while (!flags.isDone()) {
            file.save(snapshot, Freshness.LIVE);
        }

        assertTrue((flags.join() & DSYNC) != 0, () -> Integer.toOctalString(flags.join()));
    }

    /** Under constant changes, a task for each of them would fill the heap, and hold up a closing client. */
    @Test
    void changesThatArriveBeforeAWriteShareItsTask() {
        KeyPaths keys = new KeyPaths("/config");
        List<Runnable> tasks = new ArrayList<>();
        LastGoodFile file =
                new LastGoodFile(directory.resolve("last-good"), keys, tasks::add, UnaryOperator.identity());

        for (long zxid = 1; zxid <= 6; zxid++) {
            file.save(new ConfigSnapshot(keys, zxid, true, new TreeMap<>()), Freshness.LIVE);
            if (zxid % 3 == 0) {
                assertEquals(1, tasks.size());
                tasks.remove(0).run();
                assertEquals(zxid, file.load().orElseThrow().zxid());
            }
        }
    }

    /** The process may exit next, which would leave half of a new file behind. */
    @Test
    @SuppressWarnings("try") // the test closes the client while the server still runs
    void closingTheClientAwaitsTheFile() throws IOException, InterruptedException {
        Path file = directory.resolve("last-good");
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            client.create("/config", new byte[0]);
            for (int key = 0; key < 32; key++) {
                client.create("/config/" + key, new byte[LONG_WRITE / 16]);
            }
            try (ConfigTree config =
                    ConfigTree.builder(client, "/config").lastGood(file).build()) {
                config.ready().join();
            }

            client.close();

            try (Stream<Path> files = Files.list(directory)) {
                assertEquals(List.of(file), files.toList());
            }
        }
    }

    /** {@return the flags with which the new file was opened, once it is being written} */
    private int flagsOfTheNewFile() {
        while (true) {
            try (Stream<Path> files = Files.list(OPEN_FILES)) {
                Optional<Integer> found = files.flatMap(this::flags).findFirst();
                if (found.isPresent()) {
                    return found.get();
                }
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    private Stream<Integer> flags(Path open) {
        try {
            if (!Files.readSymbolicLink(open).startsWith(directory)) {
                return Stream.empty();
            }
            List<String> info = Files.readAllLines(Path.of("/proc/self/fdinfo").resolve(open.getFileName()));
            if (info.contains("pos:\t0")) {
                return Stream.empty(); // The empty file is created with other flags.
            }
            return info.stream()
                    .filter(line -> line.startsWith("flags:"))
                    .map(line ->
                            Integer.parseInt(line.substring("flags:".length()).strip(), 8));
        } catch (IOException closedMeanwhile) {
            return Stream.empty();
        }
    }
}
