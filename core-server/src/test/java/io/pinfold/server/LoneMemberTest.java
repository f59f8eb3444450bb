package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers whose files list no other member, as after a template has dropped the {@code server.N} lines. */
class LoneMemberTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {"", "server.2=localhost:2888:3888", "server.2=localhost:2888:3888\nstandaloneEnabled=false"})
    void newServerWithAnotherIdThanOneIsRefused(String lines) throws IOException {
        ConfigException refusal = assertThrows(ConfigException.class, () -> load(2, lines));

        assertTrue(refusal.getMessage().contains("has the ID 2, but the file lists no other"), refusal::getMessage);
        try (Stream<Path> files = Files.list(data())) {
            assertEquals(List.of(data().resolve("myid")), files.toList());
        }
    }

    @Test
    void newServerMayHaveTheIdOneOrFollowZooKeeper() throws IOException {
        assertEquals(1, load(1, "").memberId());
        assertEquals(2, load(2, "pinfold.follow=" + dir.resolve("old.cfg")).memberId());
    }

    @Test
    void serverWithDataKeepsItsId() throws Exception {
        PinfoldServer.start(ServerConfig.standalone().withMemberId(2).withDataDir(data()))
                .close();

        PinfoldServer.start(load(2, "")).close();
        assertEquals(2, load(1, "server.2=localhost:2888:3888").memberId()); // the only line takes precedence
    }

    private Path data() {
        return dir.resolve("data");
    }

    private ServerConfig load(int id, String lines) throws IOException {
        Files.writeString(Files.createDirectories(data()).resolve("myid"), id + "\n");
        return ServerConfig.load(
                Files.writeString(dir.resolve("zoo.cfg"), "dataDir=" + data() + "\nclientPort=0\n" + lines));
    }
}
