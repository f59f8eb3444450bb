package io.pinfold.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.client.net.ConnectString;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.framework.Lease;
import io.pinfold.framework.LeaseState;
import io.pinfold.locks.DistributedLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Change the secret" in {@code docs/security.md}, with the commands as they are printed there. */
@Tag("long")
@Tag("safety")
@Timeout(300)
class SecretChangeTest {
    /** As in the Helm chart's file, no line end follows. */
    private static final String OLD = "the secret that has leaked";

    @TempDir
    private Path directory;

    @Test
    void leaseSurvivesBothRollingRestarts() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "There is no openssl here");
        List<String> steps = printedSteps();
        Path secret = Files.writeString(directory.resolve("peer-secret"), OLD);
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        try (Instances instances = new Instances(
                directory,
                4,
                builder -> builder.peerSecretFile(secret)
                        .client(client -> client.sessionTimeout(Duration.ofSeconds(40))))) {
            instances.startAll();
            Lease lease = DistributedLock.at(instances.get(4).client(), "/lock").acquire();

            run(steps.get(0) + steps.get(1));
            restartEach(instances, true);
            run(steps.get(2));
            restartEach(instances, false);

            assertEquals(LeaseState.HELD, lease.state());
            assertNotEquals(OLD, Files.readString(secret).strip());
        }
    }

    /** A member is ready only when it is linked with both others. */
    private static void restartEach(Instances instances, boolean hasTwoSecrets) throws Exception {
        for (int number = 1; number <= 3; number++) {
            instances.stop(number);
            EmbeddedEnsemble member = instances.start(number);
            Instances.awaitReady(member);
            String address = instances.address(number).replaceFirst(":\\d+$", "");
            String facts = FourLetterClient.say("load", ConnectString.resolve(address), 30_000);
            assertEquals(hasTwoSecrets, facts.contains("Peer secrets: 2"), facts);
        }
    }

    private static List<String> printedSteps() throws IOException {
        String section = Files.readString(Path.of("../../docs/security.md"))
                .replaceFirst("(?s).*?### Change the secret\n(.*?)\n#.*", "$1");
        return Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(section)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private void run(String commands) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-ec", commands)
                .directory(directory.toFile())
                .start();
        assertEquals(0, shell.waitFor(), commands);
    }
}
