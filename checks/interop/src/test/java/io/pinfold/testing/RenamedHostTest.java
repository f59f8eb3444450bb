package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Renames member 1 in the files of three processes, each of which resolves names with its own hosts file. */
@Tag("long")
@Timeout(600)
class RenamedHostTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The only name in the certificate. */
    private static final String OLD = "localhost";

    private static final String NEW = "one.example";
    private static final String BOTH = OLD + " " + NEW;
    private static final String NEITHER = "other.example";
    private static final String WARNINGS = """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%msg%n</pattern></encoder></appender>
              <root level="WARN"><appender-ref ref="out"/></root>
            </configuration>
            """;

    private final List<Integer> peerPorts =
            Stream.generate(FreePort::pick).limit(3).toList();
    private final List<Integer> adminPorts =
            Stream.generate(FreePort::pick).limit(3).toList();
    private final Map<Integer, ChildProcess> running = new HashMap<>();
    private String settings = "";

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        running.values().forEach(ChildProcess::kill);
    }

    @Test
    void nameThatOneVoterCannotResolveIsStoredOnceItCan() throws IOException {
        rename(BOTH, BOTH, OLD);
        awaitWithheld("member 3 cannot use the one in the configuration files, " + NEW + ":" + peerPorts.get(0)
                + ": the host " + NEW + " is not known");

        resolve(3, BOTH);
        awaitStored(NEW);
    }

    @Test
    void nameThatOnlyTheOthersResolveIsStored() throws IOException {
        Path secret = Files.writeString(Files.createTempFile(directory, "secret", ""), "0123456789abcdef".repeat(2));
        settings = "quorumListenOnAllIPs=true\npinfold.peerSecretFile=" + secret;
        rename(OLD, BOTH, BOTH);

        awaitStored(NEW);
    }

    @Test
    void memberThatOnlyDialsOutIsRenamed() throws IOException {
        rename(BOTH, NEITHER, NEITHER);

        awaitStored(NEW);
    }

    @ParameterizedTest
    @ValueSource(strings = {BOTH, NEITHER})
    void nameThatTheCertificateLacksIsNotStored(String namesOfOthers) throws IOException {
        Path keys = TlsTest.FILES.toAbsolutePath();
        settings = "sslQuorum=true\nssl.quorum.keyStore.location=%s\nssl.quorum.trustStore.location=%s"
                .formatted(keys.resolve("server.pem"), keys.resolve("ca.pem"));
        rename(BOTH, namesOfOthers, namesOfOthers);

        awaitWithheld("names only the old host");
    }

    /** Takes the names that each member resolves. */
    private void rename(String... names) throws IOException {
        for (int id = 1; id <= 3; id++) {
            resolve(id, names[id - 1]);
            start(id, OLD);
        }
        running.keySet().forEach(id -> awaitPage(id, "readyz", "ok"));
        for (int id = 1; id <= 3; id++) {
            assertTrue(running.get(id).stop(TIMEOUT));
            start(id, NEW);
            awaitPage(id, "readyz", "ok");
        }
    }

    /** The JDK resolves an unlisted localhost anyway, so the last line leads it to an address on which nothing listens. */
    private void resolve(int id, String names) throws IOException {
        Files.writeString(directory.resolve(id + ".hosts"), "127.0.0.1 " + names + "\n127.0.0.3 " + OLD + "\n");
    }

    private void start(int id, String firstHost) throws IOException {
        Path data = Files.createDirectories(directory.resolve("data-" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        List<String> lines = List.of(
                "dataDir=" + data,
                "clientPort=0",
                "admin.serverAddress=127.0.0.1",
                "admin.serverPort=" + adminPorts.get(id - 1),
                "pinfold.allowPlaintext=peers",
                "server.1=" + firstHost + ":" + peerPorts.get(0) + ":3888",
                "server.2=127.0.0.1:" + peerPorts.get(1) + ":3888",
                "server.3=127.0.0.1:" + peerPorts.get(2) + ":3888",
                settings);
        Path file = Files.write(directory.resolve(id + ".cfg"), lines);
        Path logging = Files.writeString(directory.resolve(id + ".xml"), WARNINGS);
        List<String> options = List.of(
                "-Dpinfold.serving.minutes=10",
                "-Dlogback.configurationFile=" + logging,
                "-Djdk.net.hosts.file=" + directory.resolve(id + ".hosts"));
        running.put(id, ChildProcess.start(options, MemberMain.class.getName(), List.of(file.toString())));
    }

    private void awaitWithheld(String cause) {
        await().atMost(TIMEOUT)
                .until(() -> running.values().stream()
                        .flatMap(member -> member.output().lines())
                        .anyMatch(line -> line.contains("address-unusable") && line.contains(cause)));
        awaitStored(OLD);
    }

    private void awaitStored(String host) {
        awaitPage(2, "status", "\nserver.1=" + host + ":");
    }

    private void awaitPage(int id, String page, String part) {
        URI address = URI.create("http://127.0.0.1:" + adminPorts.get(id - 1) + "/" + page);
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            try (InputStream in = address.toURL().openStream()) {
                String text = new String(in.readAllBytes(), UTF_8);
                assertTrue(text.contains(part), text);
            }
        });
    }
}
