package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a command loads before it answers, which decides how long it takes; other than the time, it is the same on each machine. */
class StartTest {
    /** A framework for logging, the flight recorder, and XML. Each takes a tenth of a second or more. */
    private static final List<String> SLOW =
            List.of("ch.qos.logback.", "java.util.logging.", "jdk.jfr.internal.TypeLibrary", "org.xml.", "java.sql.");

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"ls /", "status"})
    @Tag("slow")
    void shortCommandLoadsLittle(String command) throws IOException, InterruptedException {
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0))) {
            List<String> loaded = loadedBy((command + " --connect " + server.connectString()).split(" "));

            assertEquals(List.of(), loaded.stream().filter(StartTest::isSlow).toList());
            assertTrue(loaded.size() < 2_800, loaded.size() + " classes");
            long proxies =
                    loaded.stream().filter(name -> name.contains(".$Proxy")).count();
            assertTrue(proxies < 14, proxies + " proxies");
        }
    }

    @Test
    @Tag("slow")
    void serverReadsNoXml() throws IOException, InterruptedException {
        List<String> loaded = loadedBy("server", "--port", "-1");

        assertFalse(loaded.isEmpty());
        assertEquals(
                List.of(),
                loaded.stream().filter(name -> name.startsWith("org.xml.")).toList());
    }

    private static boolean isSlow(String name) {
        return SLOW.stream().anyMatch(name::startsWith);
    }

    private List<String> loadedBy(String... arguments) throws IOException, InterruptedException {
        Path log = dir.resolve("loaded");
        Process process = new ProcessBuilder(Stream.concat(
                                Stream.of(
                                        Path.of(System.getProperty("java.home"), "bin", "java")
                                                .toString(),
                                        "-XX:+UseSerialGC",
                                        "-Xlog:class+load:file=" + log + ":none",
                                        "-cp",
                                        System.getProperty("java.class.path"),
                                        Main.class.getName()),
                                Stream.of(arguments))
                        .toList())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile())
                .start();
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), "The command hangs");
        return Files.readAllLines(log).stream()
                .map(line -> line.replaceFirst(" .*", ""))
                .toList();
    }
}
