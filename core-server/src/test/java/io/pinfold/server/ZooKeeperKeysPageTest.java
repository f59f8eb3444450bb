package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pinfold.server.ServerConfig.IgnoredKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The server does with each of ZooKeeper's keys what the manual says. */
@Tag("slow")
class ZooKeeperKeysPageTest {
    private static final Path PAGE = Path.of("../docs/operations/zookeeper-keys.md");
    private static final Pattern CODE = Pattern.compile("`([^`]+)`");
    /** One of them is a value of each key. */
    private static final List<String> VALUES = List.of(
            "false",
            "8000",
            "127.0.0.1",
            "need",
            "TLSv1.3",
            "TLS_AES_128_GCM_SHA256",
            "SHA-256",
            "localhost:2888:3888",
            "super:D/InIHSb7yEEbrWz8b9l71RjZJU=",
            "DefaultMetricsProvider");
    /** With these lines, each key that restricts access would count. */
    private static final String EXPOSED = """
            admin.serverAddress=0.0.0.0
            metricsProvider.className=PrometheusMetricsProvider
            secureClientPort=0
            ssl.keyStore.location=a.pem
            server.1=localhost:2888:3888
            server.2=localhost:2889:3889
            """;

    @TempDir
    private Path directory;

    /** A row of a table: its cells. */
    private static Stream<String[]> rows(String heading) throws IOException {
        String page = Files.readString(PAGE);
        int start = page.indexOf("\n## " + heading + "\n");
        int end = page.indexOf("\n## ", start + 1);
        return page.substring(start, end < 0 ? page.length() : end)
                .lines()
                .filter(line -> line.startsWith("| ") && line.contains("`"))
                .map(line -> line.substring(2, line.length() - 2).split(" \\| "));
    }

    private static Stream<String> keys(String cell) {
        return CODE.matcher(cell).results().map(found -> found.group(1).replaceAll("\\.N$", ".1"));
    }

    @Test
    void supportedKeysHaveAnEffect() throws IOException {
        assertAll(rows("Supported keys").flatMap(cells -> keys(cells[1])).map(key ->
                (Executable) () -> assertSupported(key)));
    }

    private void assertSupported(String key) throws IOException {
        String members = Files.writeString(directory.resolve("members"), "").toString();
        String secret = Files.writeString(directory.resolve("secret"), "secret").toString();
        Path.of(secret).toFile().setReadable(false, false);
        Path.of(secret).toFile().setReadable(true, true);
        Path jaas =
                Files.writeString(directory.resolve("jaas.conf"), "Other { a.DigestLoginModule required user_a=b; };");
        List<String> values = switch (key) {
            case "dynamicConfigFile" -> List.of(members);
            case "sasl.serverconfig" -> List.of("Other\njava.security.auth.login.config=" + jaas);
            default -> key.endsWith("passwordPath") ? List.of(secret) : VALUES;
        };
        String refusals = "";
        for (String value : values) {
            try {
                List<IgnoredKey> ignored = load("ssl.keyStore.location=a.pem\n" + key + "=" + value)
                        .ignoredKeys();
                // A server of its own says that it needs no peers.
                assertEquals(key.equals("server.1") ? 1 : 0, ignored.size(), () -> ignored.toString());
                return;
            } catch (ConfigException e) {
                refusals += e.getMessage() + "\n";
            }
        }
        fail(refusals);
    }

    @Test
    void refusedKeysStopTheStartWithThisReason() throws IOException {
        String members = "sslQuorum=true\nssl.quorum.keyStore.location=a.pem\n";
        assertAll(rows("Refused keys")
                .flatMap(cells -> keys(cells[0]).map(key -> (Executable) () -> {
                    Files.createDirectories(directory.resolve("data"));
                    Files.writeString(directory.resolve("data/myid"), "1");
                    String exposed = EXPOSED + (key.startsWith("ssl.quorum.") ? members : "") + key + "=true";
                    ConfigException e = assertThrows(ConfigException.class, () -> load(exposed), key);
                    String reason = key + "=true is not supported: " + cells[2].replace("`", "");
                    assertTrue(e.getMessage().toLowerCase().endsWith(reason.toLowerCase()), e.getMessage());
                })));
    }

    @Test
    void keysWithoutEffectAreReportedWithThisReason() throws IOException {
        assertAll(rows("Keys without effect")
                .flatMap(cells -> keys(cells[1]).map(key -> (Executable) () -> {
                    String expected = key + " has no effect: " + cells[0].replace("`", "");
                    assertEquals(
                            List.of(expected.toLowerCase()),
                            load(key + "=1").ignoredKeys().stream()
                                    .map(ignored -> ignored.toString().toLowerCase())
                                    .toList());
                })));
    }

    private ServerConfig load(String lines) throws IOException {
        String content = "clientPort=2181\ndataDir=" + directory.resolve("data") + "\n" + lines + "\n";
        return ServerConfig.load(Files.writeString(directory.resolve("zoo.cfg"), content));
    }
}
