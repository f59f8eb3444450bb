package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.server.migration.DirectoryConverter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MigrationTest {
    private static final List<MemberAddress> MEMBERS =
            List.of(new MemberAddress(1, "one", 2888), new MemberAddress(2, "two", 2888));

    @TempDir
    private Path dir;

    private Path theirs;

    @BeforeEach
    void exportSomeData() throws Exception {
        Path ours = dir.resolve("ours");
        try (PinfoldServer server =
                        PinfoldServer.start(ServerConfig.standalone().withDataDir(ours));
                RawClient client = new RawClient(server.clientPort())) {
            assertEquals(0, client.create("/a", CreateMode.PERSISTENT));
        }
        theirs = dir.resolve("theirs");
        DirectoryConverter.exportFrom(ours, theirs, bytes -> written -> {});
    }

    @Test
    @Tag("slow")
    void noServerStartsWithWhatAnUnfinishedImportLeft() throws IOException {
        Path target = dir.resolve("new");
        DirectoryConverter.importInto(theirs, theirs, List.of(), target.resolve("member-2"), false, read -> {});
        assertThrows(
                IOException.class,
                () -> DirectoryConverter.importInto(
                        theirs,
                        theirs,
                        MEMBERS.stream().map(ServerConfigMapper::member).toList(),
                        target,
                        false,
                        read -> {}));

        ServerConfig config = ServerConfig.standalone().withDataDir(target.resolve("member-1"));
        ConfigException e = assertThrows(
                ConfigException.class, () -> PinfoldServer.start(config).close());

        assertTrue(e.getMessage().endsWith("delete it and import again"), e.getMessage());
        PinfoldServer.start(config.withDataDir(target.resolve("member-2"))).close(); // that import was complete
    }
}
