package io.pinfold.locks;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.Ensemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short program pays for each class that it loads. */
@Tag("slow")
class FirstLockTest {
    private static final String LOCKED = "The lock is held.";

    @Test
    void firstLockLoadsNoExpensivePartOfTheJdk(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("classes");
        try (Ensemble ensemble = Ensemble.builder(1).start()) {
            Process program = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-verbose:class",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Program.class.getName(),
                            ensemble.connectString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                await().until(() -> !program.isAlive());
            } finally {
                program.destroyForcibly();
            }
        }

        String output = Files.readString(log);
        assertTrue(output.contains(LOCKED), output);
        String loaded = output.substring(0, output.indexOf(LOCKED));
        assertTrue(loaded.contains(" " + DistributedLock.class.getName() + " "));
        assertEquals(
                List.of(),
                Stream.of(
                                "jdk.jfr.internal.MetadataRepository", // the Flight Recorder's event types
                                "java.lang.runtime.ObjectMethods", // the generated methods of a record
                                "io.netty.channel.ChannelHandler$Sharable")
                        .filter(name -> loaded.contains(" " + name + " "))
                        .toList());
    }

    static final class Program {
        private Program() {}

        public static void main(String[] args) throws InterruptedException {
            try (PinfoldClient client = PinfoldClient.connect(args[0])) {
                DistributedLock.at(client, "/first").withLock(lease -> System.out.println(LOCKED));
            }
        }
    }
}
