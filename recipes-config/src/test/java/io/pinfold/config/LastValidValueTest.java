package io.pinfold.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** The last valid value of a key outlasts restarts and outages. */
class LastValidValueTest {
    private static final Duration REST = Duration.ofSeconds(2);

    @TempDir
    private Path directory;

    @SimulatedTest
    void adoptedValueIsPassedOnAndSaved(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b) throws Exception {
        ConfigTree first = ConfigTree.at(a, "/config");
        limit(first);
        publish(ensemble, first, 50);
        publish(ensemble, first, -1);
        ConfigValue<Integer> second = limit(withFile(b));
        ensemble.until(() -> second.get() == 50);
        first.close();
        ensemble.advance(REST);

        ConfigValue<Integer> third = limit(ConfigTree.at(a, "/config"));
        ensemble.advance(REST);

        assertEquals(50, third.get());
        assertEquals(50, limit(withoutServer(ensemble)).get());
    }

    @SimulatedTest
    void valueOfAnotherProcessIsAdoptedAfterAnOutage(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        ConfigTree first = ConfigTree.at(a, "/config");
        limit(first);
        publish(ensemble, first, 50);
        publish(ensemble, first, -1);
        ConfigTree second = ConfigTree.at(b, "/config");
        ensemble.await(second.ready());
        ensemble.faults().isolate(b);
        ConfigValue<Integer> limit = limit(second);
        ensemble.advance(Duration.ofMinutes(2));

        ensemble.faults().restore(b);
        ensemble.advance(Duration.ofMinutes(1));

        assertEquals(50, limit.get());
    }

    @SimulatedTest
    void refusedStagedValueIsNotSaved(SimulatedEnsemble ensemble, PinfoldClient a) throws Exception {
        ConfigTree config = withFile(a);
        limit(config);
        publish(ensemble, config, 50);
        config.rollout("limit", Codec.INT_TEXT).stage(-1, 100);
        ensemble.advance(REST);
        ensemble.await(config.closeAsync());

        assertEquals(50, limit(withoutServer(ensemble)).get());
    }

    @SimulatedTest
    void savingDuringAnOutageKeepsTheAge(SimulatedEnsemble ensemble, PinfoldClient a) throws Exception {
        ConfigTree config = withFile(a);
        publish(ensemble, config, 50);
        ensemble.faults().isolate(a);
        ensemble.advance(Duration.ofMinutes(5));

        ensemble.await(config.closeAsync());

        assertEquals(
                5, withoutServer(ensemble).freshness().staleFor().plus(REST).toMinutes());
    }

    @SimulatedTest
    void staleConfigurationDoesNotReplaceALaterOne(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        ConfigTree cutOff = withFile(a);
        ConfigTree connected = withFile(b);
        publish(ensemble, connected, 50);
        ensemble.faults().isolate(a);
        ensemble.advance(Duration.ofMinutes(1));
        publish(ensemble, connected, 60);
        Files.setLastModifiedTime(file(), FileTime.from(Instant.now().minus(REST))); // files have no simulated time

        ensemble.await(cutOff.closeAsync());

        assertEquals(60, limit(withoutServer(ensemble)).get());
    }

    @SimulatedTest
    void fileKeepsItsPermissions(SimulatedEnsemble ensemble, PinfoldClient a) throws Exception {
        assumeTrue(directory.getFileSystem().supportedFileAttributeViews().contains("posix"));
        ConfigTree config = withFile(a);
        publish(ensemble, config, 50);
        Files.setPosixFilePermissions(file(), PosixFilePermissions.fromString("r--r-----"));

        publish(ensemble, config, 60);

        assertEquals("r--r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
        assertEquals(60, limit(withoutServer(ensemble)).get());
    }

    private static void publish(SimulatedEnsemble ensemble, ConfigTree config, int limit) throws InterruptedException {
        config.publish(Map.of("limit", Codec.INT_TEXT.encode(limit)));
        ensemble.advance(REST);
    }

    private static ConfigValue<Integer> limit(ConfigTree config) {
        return config.value("limit", Codec.INT_TEXT, 1, n -> n > 0);
    }

    private ConfigTree withoutServer(SimulatedEnsemble ensemble) {
        PinfoldClient restarted = ensemble.client("restarted");
        ensemble.faults().isolate(restarted);
        return withFile(restarted);
    }

    private ConfigTree withFile(PinfoldClient client) {
        return ConfigTree.builder(client, "/config")
                .lastGood(file())
                .member("m")
                .build();
    }

    private Path file() {
        return directory.resolve("last-good");
    }
}
