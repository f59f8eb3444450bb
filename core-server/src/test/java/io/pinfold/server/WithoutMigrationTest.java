package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.move.DirectoryMarker;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs servers on a class path from which {@code pinfold-core-migration} is missing. */
@Tag("slow")
class WithoutMigrationTest {
    @TempDir
    Path dir;

    /** Starts a server and writes to it. Runs in the class loader without the module. */
    public record Program(Path zooCfg) implements Callable<String> {
        @Override
        public String call() throws Exception {
            try (PinfoldServer server = PinfoldServer.start(ServerConfig.load(zooCfg));
                    RawClient client = new RawClient(server.clientPort())) {
                return "error " + client.create("/written", CreateMode.PERSISTENT);
            }
        }
    }

    @Test
    void serverThatMovesNothingNeedsNoClassOfTheMigration() throws Exception {
        assertEquals("error 0", run(""));
    }

    @Test
    void serverThatIsToFollowZooKeeperNamesTheMissingModule() throws Exception {
        Path old = Files.writeString(dir.resolve("old.cfg"), "server.1=127.0.0.1:1:1;1\n");

        Exception refusal = assertThrows(IllegalArgumentException.class, () -> run("pinfold.follow=" + old));

        assertTrue(refusal.getMessage().contains("add io.pinfold:pinfold-core-migration"), refusal::toString);
    }

    @Test
    void serverThatTookOverDoesNotStartAsIfItHadNot() throws Exception {
        DirectoryMarker.TOOK_OVER.create(dir.resolve("data"));

        Exception refusal = assertThrows(IOException.class, () -> run(""));

        assertTrue(refusal.getMessage().contains("add io.pinfold:pinfold-core-migration"), refusal::toString);
    }

    private Object run(String line) throws Exception {
        Path zooCfg = Files.write(
                dir.resolve("zoo.cfg"),
                List.of("clientPort=0", "pinfold.jmx=false", "dataDir=" + dir.resolve("data"), line));
        List<URL> entries = new ArrayList<>();

        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.contains("core-migration")) {
                entries.add(Path.of(entry).toUri().toURL());
            }
        }
        try (URLClassLoader loader =
                new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThrows(ClassNotFoundException.class, () -> loader.loadClass(DirectoryConverter.class.getName()));
            return ((Callable<?>) loader.loadClass(Program.class.getName())
                            .getConstructor(Path.class)
                            .newInstance(zooCfg))
                    .call();
        }
    }
}
