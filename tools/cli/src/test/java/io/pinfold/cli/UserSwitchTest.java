package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
class UserSwitchTest {
    private static final long NONE = 0;
    private static final long KILL = 0x20;
    private static final long SETUID = 0x80;

    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource({
        "sudo backup, true",
        "/usr/bin/doas backup, true",
        "setpriv --reuid=7 backup, true",
        "setpriv --no-new-privs backup, false",
        "mount /backup, false",
        "echo sudo, false"
    })
    void onlyTheFirstWordCounts(String command, boolean asks) {
        assertEquals(asks, UserSwitch.asksForAnotherUser(List.of(command.split(" "))));
    }

    @Test
    void programIsRefusedIfItCanChangeTheUserAndThisProcessCannotSignalOthers() throws IOException {
        String plain = program("gosu", "755");
        String setUserId = program("sudo", "4755");

        assertThrows(ConfigException.class, () -> UserSwitch.refuse(plain, SETUID));
        assertThrows(ConfigException.class, () -> UserSwitch.refuse(setUserId, NONE));
        assertDoesNotThrow(() -> UserSwitch.refuse(plain, NONE));
        assertDoesNotThrow(() -> UserSwitch.refuse(plain, SETUID | KILL));
        assertDoesNotThrow(() -> UserSwitch.refuse(setUserId, KILL));
    }

    @Test
    void linuxShowsTheCapabilitiesOfThisProcess() {
        assertTrue(ProcFs.ownCapabilities().isPresent());
    }

    private String program(String name, String mode) throws IOException {
        Path file = Files.createFile(dir.resolve(name));
        return Files.setAttribute(file, "unix:mode", Integer.parseInt(mode, 8)).toString();
    }
}
