package io.pinfold.samples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs in a second JVM, because the build may have an older one. */
@Timeout(300)
@Tag("long")
class VirtualThreadsTest {
    private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");

    @Test
    void waitingVirtualThreadsAreNotPinned() throws Exception {
        Optional<Path> java = findJava21();
        Assumptions.assumeTrue(
                java.isPresent(),
                "There is no JDK 21 or newer in NEWER_JDK or beside " + System.getProperty("java.home"));
        Path output = Files.createTempFile("virtual-threads", ".txt");
        try (PinfoldServer server = PinfoldServer.start(ServerConfig.standalone())) {
            Process program = new ProcessBuilder(
                            java.get().toString(),
                            "-XX:+UseSerialGC",
                            "-Xmx512m",
                            "-Djdk.virtualThreadScheduler.maxPoolSize=2",
                            "-cp",
                            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                            VirtualThreadsMain.class.getName(),
                            server.connectString())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                program.waitFor();
            } finally {
                program.destroyForcibly();
            }
        }
        List<String> lines = Files.readAllLines(output, UTF_8);
        Files.delete(output);
        assertEquals(
                List.of("hits: 1000", "recording works"),
                lines.stream().filter(line -> !line.startsWith("WARNING")).toList());
    }

    /** {@return the newest one among {@code NEWER_JDK} and those beside the JDK of this build} */
    private static Optional<Path> findJava21() throws IOException {
        try (Stream<Path> jdks =
                Files.list(Path.of(System.getProperty("java.home")).getParent())) {
            return Stream.concat(Stream.ofNullable(System.getenv("NEWER_JDK")).map(Path::of), jdks)
                    .filter(jdk -> version(jdk) >= 21)
                    .max(Comparator.comparing(VirtualThreadsTest::version))
                    .map(jdk -> jdk.resolve("bin/java"));
        }
    }

    private static int version(Path jdk) {
        try {
            Matcher version = VERSION.matcher(Files.readString(jdk.resolve("release")));
            return version.find() ? Integer.parseInt(version.group(1)) : 0;
        } catch (IOException e) {
            return 0; // another folder
        }
    }
}
