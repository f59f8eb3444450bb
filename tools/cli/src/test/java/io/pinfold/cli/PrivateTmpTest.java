package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class PrivateTmpTest {
    @TempDir
    private Path dir;

    private Path mounts;

    @BeforeEach
    void mount() throws IOException {
        Files.createDirectories(dir.resolve("tmp/a volume"));
        Files.createDirectories(dir.resolve("tmp2"));
        Files.createSymbolicLink(dir.resolve("link"), dir.resolve("tmp"));
        mounts = Files.writeString(
                dir.resolve("mountinfo"), """
                21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
                22 21 0:30 / DIR/tmp rw shared:2 - tmpfs tmpfs rw
                23 22 0:30 /systemd-private-0a1b-pinfold.service-Xy12/tmp DIR/tmp rw master:2 - tmpfs tmpfs rw
                24 23 8:2 / DIR/tmp/a\\040volume rw - ext4 /dev/sda2 rw
                """.replace("DIR", dir.toRealPath().toString()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tmp", "tmp/zookeeper/data", "link/zookeeper"})
    void directoryOnThePrivateMountIsRefused(String name) {
        ConfigException refusal =
                assertThrows(ConfigException.class, () -> PrivateTmp.refuse("dataDir", dir.resolve(name), mounts));

        assertTrue(refusal.getMessage().contains("use a directory such as /var/lib/pinfold"), refusal::getMessage);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tmp2/data", "tmp/a volume/data", "systemd-private-data"})
    void directoryOnAnotherMountIsAccepted(String name) {
        assertDoesNotThrow(() -> PrivateTmp.refuse("dataDir", dir.resolve(name), mounts));
    }

    @Test
    void systemWithoutAListOfMountsAcceptsEveryDirectory() {
        assertDoesNotThrow(() -> PrivateTmp.refuse("dataDir", dir.resolve("tmp"), dir.resolve("none")));
    }
}
