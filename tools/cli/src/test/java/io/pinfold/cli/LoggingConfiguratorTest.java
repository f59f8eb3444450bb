package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a server that warns of a property, and then cannot start, writes where. */
@Tag("long")
class LoggingConfiguratorTest {
    private static final String WARNING = "-Dzookeeper.x has no effect without a configuration file";

    @TempDir
    private Path dir;

    @Test
    void logsToStandardErrorWithoutAConfiguration() throws IOException, InterruptedException {
        Output output = serve(Map.of(), "-Dunused=x");

        assertEquals("", output.out());
        assertTrue(
                output.err().matches("(?s)\\d\\d:\\d\\d:\\d\\d.* WARN  main +ServerCommand - " + WARNING + "\n.*"),
                output.err());
    }

    @Test
    void levelOfTheEnvironmentWins() throws IOException, InterruptedException {
        Output output = serve(Map.of("PINFOLD_LOG", "ERROR"), "-Dunused=x");

        assertTrue(output.err().startsWith("pinfold: "), output.err());
    }

    @Test
    void sampleShowsNoAuditLogOfItsServers() throws IOException, InterruptedException {
        Output output = run(Map.of(), "-Dunused=x", "sample", "chaos");

        assertTrue(output.out().contains("ok: "), output.toString());
        assertFalse(output.err().contains("audit"), output.err());
    }

    @Test
    void configurationFileOfTheUserWins() throws IOException, InterruptedException {
        Output output = serve(Map.of(), "-Dlogback.configurationFile=" + configuration("mine.xml"));

        assertTrue(output.out().startsWith("mine " + WARNING + "\n"), output.toString());
    }

    @Test
    void configurationOnTheClassPathWins() throws IOException, InterruptedException {
        configuration("logback.xml");

        Output output = serve(Map.of(), "-Dunused=x");

        assertTrue(output.out().startsWith("mine " + WARNING + "\n"), output.toString());
    }

    /** Logback would otherwise write all that it can to standard output. */
    @Test
    void missingConfigurationFileIsNamed() throws IOException, InterruptedException {
        Output output = serve(Map.of(), "-Dlogback.configurationFile=/nowhere.xml");

        assertEquals("", output.out());
        assertTrue(output.err().contains("-Dlogback.configurationFile=/nowhere.xml names no file"), output.err());
        assertTrue(output.err().contains(WARNING), output.err());
    }

    private Path configuration(String name) throws IOException {
        return Files.writeString(dir.resolve(name), """
                <configuration>
                  <appender name="a" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>mine %msg%n</pattern></encoder>
                  </appender>
                  <root level="WARN"><appender-ref ref="a"/></root>
                </configuration>
                """);
    }

    private Output serve(Map<String, String> environment, String option) throws IOException, InterruptedException {
        Path file = Files.createFile(dir.resolve("file"));
        return run(environment, option, "server", "--port", "0", "--data", file.toString());
    }

    private Output run(Map<String, String> environment, String option, String... arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dzookeeper.x=y",
                option,
                "-cp",
                dir + File.pathSeparator + System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("err").toFile());
        builder.environment().remove("PINFOLD_LOG");
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertTrue(process.waitFor(2, TimeUnit.MINUTES), "The server runs");
        return new Output(Files.readString(dir.resolve("out")), Files.readString(dir.resolve("err")));
    }

    private record Output(String out, String err) {}
}
