package io.pinfold.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands of "Change the secret" in {@code docs/security.md} as they are printed. */
@DisabledOnOs(OS.WINDOWS)
class SecretStepsTest {
    @Test
    void repeatedLastStepKeepsTheNewSecret(@TempDir Path dir) throws Exception {
        Path secret = Files.writeString(dir.resolve("peer-secret"), "old\nnew\n");
        Path copy = Files.writeString(dir.resolve("new-secret"), "new\n");
        ProcessBuilder step =
                new ProcessBuilder("sh", "-c", Manual.securityBlock("rm new-secret")).directory(dir.toFile());

        assertEquals(0, step.start().waitFor());
        step.start().waitFor();

        assertEquals("new\n", Files.readString(secret));
        assertFalse(Files.exists(copy));
    }
}
