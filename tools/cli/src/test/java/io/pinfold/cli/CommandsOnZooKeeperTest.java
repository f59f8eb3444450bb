package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.testing.ApacheZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS) // It has neither true nor false.
@Tag("long")
@Timeout(300)
class CommandsOnZooKeeperTest {
    @Test
    void jobAndPruneWork(@TempDir Path dir) throws IOException {
        try (ApacheZooKeeper server = ApacheZooKeeper.builder().start()) {
            String connect = " --connect-timeout 1m --connect " + server.connectString();
            String job = "job /jobs/backup --every 9999mo --zone UTC" + connect + " -- ";
            assertEquals(1, Invocation.of(job + "false").exitCode());
            assertTrue(Invocation.of("why /jobs/backup" + connect).out().contains("failed with: exit code 1"));
            assertEquals(new Invocation(0, "", ""), Invocation.of(job + "true"));
            assertEquals(new Invocation(0, "", ""), Invocation.of(job + "false"));

            Path file = Files.writeString(dir.resolve("settings"), "a=1\nb=1\nmail/host=h\n");
            String publish = "publish /config/shop --parents --prune -f " + file + connect;
            assertEquals(0, Invocation.of(publish).exitCode());
            Files.writeString(file, "a=1\nb=1\n");
            assertEquals(3, Invocation.of(publish + " --check").exitCode());
            assertTrue(Invocation.of(publish).out().startsWith("deleted mail/host\n"));
            assertEquals(0, Invocation.of(publish + " --check").exitCode());
        }
    }
}
