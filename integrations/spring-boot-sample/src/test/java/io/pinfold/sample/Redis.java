package io.pinfold.sample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** A temporary server of the Redis that Debian's package installs, on the loopback interface. */
final class Redis implements AutoCloseable {
    private static final Path SERVER = Path.of("/usr/bin/redis-server");

    private final String password = UUID.randomUUID().toString();
    private final int port = ServerProcess.freePort();
    private final Path directory;
    private final Path log;
    private final Process server;

    private Redis(Path directory) throws IOException {
        this.directory = directory;
        this.log = directory.resolve("redis.log");
        Path config = Files.writeString(
                directory.resolve("redis.conf"),
                String.join("\n", "bind 127.0.0.1", "port " + port, "requirepass " + password, "save \"\""));
        this.server = new ProcessBuilder(SERVER.toString(), config.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Skips the test if Redis is not installed. */
    static Redis start(Path directory) throws IOException {
        assumeTrue(Files.isExecutable(SERVER), "There is no " + SERVER);
        Redis redis = new Redis(directory);
        try {
            await().until(() -> !redis.server.isAlive() || redis.log().contains("Ready to accept connections"));
            assertTrue(redis.server.isAlive(), redis.log());
            return redis;
        } catch (RuntimeException e) {
            redis.close();
            throw e;
        }
    }

    private String log() throws IOException {
        return Files.readString(log);
    }

    /** {@return what {@code redis-cli} prints on a terminal} It runs in the server's directory. */
    String cli(String arguments) throws IOException {
        String command = SERVER.resolveSibling("redis-cli") + " --no-raw -h 127.0.0.1 -p " + port + " " + arguments;
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        builder.environment().put("REDISCLI_AUTH", password);
        Process client = builder.start();
        String output = new String(client.getInputStream().readAllBytes(), UTF_8).strip();
        assertEquals(0, client.onExit().join().exitValue(), output);
        return output;
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
    }
}
