package io.pinfold.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small container images have a runtime from jlink, without the flight recorder. */
@Tag("slow")
class MinimalRuntimeTest {
    @Test
    void locksAndElectionsWorkWithoutTheFlightRecorder(@TempDir Path dir) throws Exception {
        Path log = dir.resolve("log");
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0))) {
            Process program = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "--limit-modules=java.se,jdk.unsupported",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Program.class.getName(),
                            server.connectString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                assertTrue(program.waitFor(2, TimeUnit.MINUTES), "The program hangs");
                assertEquals(0, program.exitValue(), Files.readString(log));
            } finally {
                program.destroyForcibly();
            }
        }
    }

    static final class Program {
        public static void main(String[] args) throws Exception {
            try (PinfoldClient client = PinfoldClient.connect(args[0])) {
                DistributedLock.at(client, "/lock").acquire().close();
                var leadership = LeaderElection.at(client, "/election").campaign();
                leadership.close();
                leadership.ended().get();
            }
        }
    }
}
