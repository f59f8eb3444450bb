package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ConfigException;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ports.LoopbackPorts;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ServerCommandTest {
    @TempDir
    private Path dir;

    @Test
    @DisabledOnOs(OS.WINDOWS) // which has no SIGTERM
    @Tag("slow")
    void saysWhereItServesStopsOnSigtermAndKeepsWhatItAcknowledged() throws IOException, InterruptedException {
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve("data")
                        + "\nclientPort=0\nclientPortAddress=127.0.0.1\ntickTime=2000\ninitLimit=10\n");

        Process first = launch("server", config.toString());
        try (PinfoldClient client = PinfoldClient.connect(address(first))) {
            client.create("/kept", "value".getBytes(UTF_8));
        }
        first.destroy();
        assertTrue(first.waitFor(2, TimeUnit.MINUTES));
        assertEquals(143, first.exitValue());
        List<String> log = Files.readAllLines(dir.resolve("log"));
        assertTrue(log.get(0).contains("log-date date="), log.toString());
        assertTrue(log.get(1).contains("initLimit has no effect"), log.toString());
        assertTrue(
                log.stream().anyMatch(line -> line.matches(".*listening .* release=\\d+\\.\\d+\\.\\S+")),
                log.toString());
        assertTrue(log.get(log.size() - 1).contains("stopped"), log.toString());

        Process second = launch("server", config.toString());
        try (PinfoldClient client = PinfoldClient.connect(address(second))) {
            assertEquals("value", new String(client.get("/kept").data(), UTF_8));
        } finally {
            second.destroyForcibly();
        }
    }

    @ParameterizedTest
    @Tag("slow")
    @EnabledOnOs(
            value = OS.LINUX,
            architectures = {"amd64", "aarch64"})
    @CsvSource({"., native-crypto-enabled", "zoo.cfg/not-a-directory, native-crypto-unavailable"})
    void serverStartsWhetherOrNotNativeCryptoCanBeUnpacked(String temporary, String event)
            throws IOException, InterruptedException {
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve("data") + "\nclientPort=0\npinfold.nativeCrypto=true\n");

        Process server = launch(List.of("-Djava.io.tmpdir=" + dir.resolve(temporary)), "server", config.toString());
        try (PinfoldClient client = PinfoldClient.connect(address(server))) {
            assertTrue(client.exists("/").isPresent());
            String log = Files.readString(dir.resolve("log"));
            assertTrue(log.contains(event), log);
            assertTrue(log.contains(" - log-date date=") && log.indexOf("log-date") < log.indexOf(event), log);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "0, 0", "120, 120", "' 120 ', 120"})
    void drainLimitIsANumberOfSeconds(String value, long seconds) {
        assertEquals(Duration.ofSeconds(seconds), ServerCommand.drainLimit(value));
    }

    @ParameterizedTest
    @CsvSource({"120s", "-1", "1.5", "true", "99999999999999999999"})
    void otherDrainLimitsAreRefused(String value) {
        ConfigException refusal = assertThrows(ConfigException.class, () -> ServerCommand.drainLimit(value));

        assertTrue(refusal.getMessage().startsWith("PINFOLD_DRAIN_SECONDS=" + value + " is not valid"));
    }

    @ParameterizedTest
    @CsvSource({"--memory, true", "--memory=true, true", "--memory=false, false"})
    void flagsMayHaveAValue(String option, boolean inMemory) {
        ServerCommand command = new ServerCommand();

        new CommandLine(command.spec()).parseArgs(option);

        assertEquals(inMemory, command.config().dataDir() == null);
    }

    @Test
    @Tag("long")
    void aMemberWaitsWhileItsOwnNameHasItsPreviousAddress() throws IOException, InterruptedException {
        Path hosts = Files.writeString(dir.resolve("hosts"), "192.0.2.1 one.test\n"); // reserved for documentation
        Path data = Files.createDirectories(dir.resolve("data"));
        Files.writeString(data.resolve("myid"), "1\n");
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + data + "\nstandaloneEnabled=false\nserver.1=one.test:" + LoopbackPorts.pick()
                        + ":0;one.test:0\n");

        Process server = launch(
                List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.ttl=0"), "server", config.toString());
        try {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(dir.resolve("log")).contains("host=one.test address=192.0.2.1"));
            Files.writeString(hosts, "127.0.0.1 one.test\n");

            assertTrue(address(server).startsWith("127.0.0.1:"));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void aMemberWaitsUntilItsOwnNameIsKnown() throws IOException, InterruptedException {
        Path hosts = Files.writeString(dir.resolve("hosts"), "127.0.0.1 localhost\n"); // takes the place of the DNS
        Path data = Files.createDirectories(dir.resolve("data"));
        Files.writeString(data.resolve("myid"), "1\n");
        int port = LoopbackPorts.pick();
        Path config = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + data + "\nclientPort=0\nclientPortAddress=127.0.0.1\nserver.1=one.test:" + port
                        + ":0\nserver.2=two.test:1:0:observer\n");

        Process server = launch(
                List.of("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.negative.ttl=0"),
                "server",
                config.toString());
        try {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(dir.resolve("log")).contains("host-unknown member=1 host=one.test"));
            Files.writeString(hosts, "127.0.0.1 localhost one.test\n");

            assertTrue(address(server).startsWith("127.0.0.1:"));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void aPortInUseIsOneSentenceThatSaysWhatToDo() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Invocation run = Invocation.of("server --port " + other.getLocalPort() + " --data " + dir.resolve("data"));

            assertEquals(1, run.exitCode());
            assertEquals(
                    "pinfold: Clients cannot be served on 127.0.0.1:" + other.getLocalPort()
                            + ": another program uses this port; end it, or choose another port\n",
                    run.err());
        }
    }

    @Test
    void aDirectoryInUseIsOneSentenceAndExitCode1() throws IOException {
        try (PinfoldServer holder =
                PinfoldServer.start(ServerConfig.standalone().withDataDir(dir))) {
            Invocation run = Invocation.of("server --port 0 --data " + dir);

            assertTrue(holder.clientPort() > 0);
            assertEquals(1, run.exitCode());
            assertEquals("", run.out());
            assertEquals("pinfold: data directory " + dir + " is used by another process\n", run.err());
        }
    }

    @Test
    void aDamagedLogIsOneSentenceAndExitCode1() throws IOException {
        PinfoldServer.start(ServerConfig.standalone().withDataDir(dir)).close();
        Path log;
        try (Stream<Path> files = Files.list(dir)) {
            log = files.filter(file -> file.getFileName().toString().startsWith("log-"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        bytes[10] ^= 1;
        Files.write(log, bytes);

        Invocation run = Invocation.of("server --port 0 --data " + dir);

        assertEquals(1, run.exitCode());
        assertEquals("", run.out());
        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(run.err().contains(log.getFileName().toString()), run.err());
    }

    @Test
    @DisabledOnOs(OS.WINDOWS) // which does not remove files that are in use
    @Tag("long")
    void aDiskThatFailsIsOneSentenceAndExitCode1() throws IOException, InterruptedException {
        Path data = dir.resolve("data");
        Process server = launch("server", "--port", "0", "--data", data.toString());
        try (PinfoldClient client = PinfoldClient.connect(address(server))) {
            delete(data);
            byte[] megabyte = new byte[1_000_000];
            for (int i = 0; i < 70; i++) { // more than one file of the log takes
                client.async().create("/n" + i, megabyte, CreateOptions.PERSISTENT);
            }

            assertTrue(server.waitFor(2, TimeUnit.MINUTES));
        } finally {
            server.destroyForcibly();
        }
        assertEquals(1, server.exitValue());
        List<String> log = Files.readAllLines(dir.resolve("log"));
        String last = log.get(log.size() - 1);
        assertTrue(
                last.startsWith(
                        "pinfold: the server stopped: the log cannot be written: could not write the log in " + data),
                last);
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }

    private Process launch(String... args) throws IOException {
        return launch(List.of(), args);
    }

    private Process launch(List<String> options, String... args) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1"));
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        command.addAll(List.of(args));
        return new ProcessBuilder(command)
                .redirectError(dir.resolve("log").toFile())
                .start();
    }

    private static String address(Process server) throws IOException {
        String line = new BufferedReader(new InputStreamReader(server.getInputStream(), UTF_8)).readLine();
        String announcement = "pinfold: serving clients on ";
        assertTrue(line != null && line.startsWith(announcement), "No announcement but " + line);
        return line.substring(announcement.length());
    }
}
