package io.pinfold.move.observers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObserverConfigTest {
    @TempDir
    private Path dir;

    private ObserverConfig load(String text) throws IOException {
        return ObserverConfig.load(Files.writeString(dir.resolve("observe.cfg"), text));
    }

    @Test
    void serversAreFound() throws IOException {
        ObserverConfig config = load("""
                tickTime=2000
                standaloneEnabled=false
                server.0=127.0.0.1:2889:3889
                server.1=127.0.0.1:2888:3888:observer
                server.12 = [::1]:2888:3888:observer;127.0.0.1:2181
                """);

        assertEquals("/127.0.0.1:2889", config.learnerAddress().toString());
        assertEquals("/127.0.0.1:3889", config.electionAddress().toString());
        assertEquals(Map.of(1L, List.of("127.0.0.1"), 12L, List.of("::1")), config.observers());
    }

    @Test
    void serversMayBeInTheFileOfTheDynamicConfiguration() throws IOException {
        Path dynamic = Files.writeString(dir.resolve("observe.dynamic"), """
                server.0=127.0.0.1:2889:3889
                server.1=127.0.0.1:2888:3888:observer;0.0.0.0:2181
                """);

        ObserverConfig config = load("standaloneEnabled=false\ndynamicConfigFile=" + dynamic + "\n");

        assertEquals(Map.of(1L, List.of("127.0.0.1")), config.observers());
        assertRefused("missing.dynamic cannot be read", "dynamicConfigFile=" + dir.resolve("missing.dynamic"));
    }

    /** Otherwise the command would stop the ensemble before these servers have all data. */
    @Test
    void noServerIsLeftOut() throws IOException {
        String others = "standaloneEnabled=false\nserver.0=127.0.0.1:2889:3889\nserver.1=127.0.0.1:1:2:observer\n";

        ObserverConfig config = load(others + "server.2=127.0.0.2:1:2:Observer|127.0.1.2:1:2:observer;2181\n");

        assertEquals(List.of("127.0.0.2", "127.0.1.2"), config.observers().get(2L));
        assertRefused("server.2 needs HOST:PORT:PORT, not 127.0.0.2:1", others + "server.2=127.0.0.2:1;2181");
    }

    @Test
    void missingLinesAreNamed() {
        String observer = "server.1=127.0.0.1:2888:3888:observer\n";
        String leader = "server.0=127.0.0.1:2889:3889\n";
        assertRefused("server.0=HOST:PORT:PORT", observer + "standaloneEnabled=false");
        assertRefused("standaloneEnabled=false", observer + leader);
        assertRefused("server.2 needs :observer", observer + leader + "server.2=127.0.0.1:1:2");
    }

    /** All later changes would be gone after a restart. */
    @Test
    void observersThatStoreNoChangesAreRefused() {
        String servers = "server.0=127.0.0.1:2889:3889\nserver.1=127.0.0.1:2888:3888:observer\n";
        assertRefused("must not set syncEnabled=false", servers + "standaloneEnabled=false\nsyncEnabled = False");
    }

    @Test
    void addressThatNoConnectionComesFromIsRefused() {
        String leader = "server.0=127.0.0.1:2889:3889\nstandaloneEnabled=false\n";
        assertRefused("server.1 needs the address", leader + "server.1=0.0.0.0:2888:3888:observer");
        assertRefused("server.1 needs the address", leader + "server.1=[::]:2888:3888:observer");
    }

    @Test
    void fileInTheEncodingOfWesternWindowsIsRead() throws IOException {
        String text =
                "# f\u00fcr alle\nstandaloneEnabled=false\nserver.0=127.0.0.1:2889:3889\nserver.1=127.0.0.1:1:2:observer\n";
        Path file = Files.write(dir.resolve("observe.cfg"), text.getBytes(StandardCharsets.ISO_8859_1));

        assertEquals(Map.of(1L, List.of("127.0.0.1")), ObserverConfig.load(file).observers());
    }

    @Test
    void missingFileIsNamed() {
        Path file = dir.resolve("missing.cfg");

        IOException refused = assertThrows(IOException.class, () -> ObserverConfig.load(file));

        assertEquals(file + " cannot be read: there is no such file", refused.getMessage());
    }

    private void assertRefused(String reason, String text) {
        String message = assertThrows(IOException.class, () -> load(text)).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
