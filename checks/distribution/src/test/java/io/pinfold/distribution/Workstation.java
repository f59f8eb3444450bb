package io.pinfold.distribution;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The computer of a developer who is new to Pinfold. Its local Maven repository links to what this build has downloaded, and has
 * no artifact of Pinfold. Closing ends all commands.
 */
final class Workstation implements AutoCloseable {
    static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
    static final String GIT_URL = PROJECT.toUri().toString();

    private final Path home;
    private final Map<String, String> environment = new HashMap<>();
    private final List<Command> commands = new ArrayList<>();
    private final List<Path> links = new ArrayList<>();

    Workstation(Path home) throws IOException {
        assumeTrue(Files.exists(PROJECT.resolve(".git")), "There is no git repository to clone");
        this.home = home;
        Path downloads = Path.of(System.getProperty("pinfold.downloads")).toAbsolutePath();
        Path repository = home.resolve("repository");
        linkAllBut("io", downloads, repository);
        linkAllBut("pinfold", downloads.resolve("io"), repository.resolve("io"));

        String options = "-Dmaven.repo.local=" + repository + " -XX:TieredStopAtLevel=1";
        set("MAVEN_OPTS", options + " -Xmx512m -XX:+UseG1GC"); // the build must start with a user's own settings
        set("GRADLE_USER_HOME", home.resolve("gradle").toString());
        set("GRADLE_OPTS", options + " -XX:+UseSerialGC -Dorg.gradle.daemon=false");
        set("GNUPGHOME", home.resolve("gpg").toString());
        set("JAVA_HOME", System.getProperty("java.home"));
    }

    private void linkAllBut(String name, Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(Files.createDirectories(from))) {
            for (Path entry : entries.filter(each -> !each.endsWith(name)).toList()) {
                links.add(Files.createSymbolicLink(to.resolve(entry.getFileName()), entry));
            }
        }
    }

    /** Sets a variable for later commands. */
    void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** Skips the test if the program is not installed. */
    void require(String program) throws IOException, InterruptedException {
        assumeTrue(start(home, "command -v " + program).exitCode() == 0, "There is no " + program);
    }

    Path emptyDirectory(String name) throws IOException {
        return Files.createDirectory(home.resolve(name));
    }

    /** {@return the output of lines that must succeed} */
    String run(Path directory, String lines) throws IOException, InterruptedException {
        return start(directory, lines).result();
    }

    Command start(Path directory, String lines) throws IOException {
        Path log = Files.createTempFile(home, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", lines)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // Those of Maven describe the build that runs this test.
        builder.environment().keySet().removeIf(name -> name.matches("(MAVEN|PINFOLD|GIT)_.*"));
        builder.environment().putAll(environment);
        Command command = new Command(lines, builder.start(), log);
        commands.add(command);
        command.shell().getOutputStream().close();
        return command;
    }

    @Override
    public void close() throws IOException {
        commands.forEach(Command::close);
        for (Path link : links) {
            Files.delete(link); // JUnit would warn of each
        }
    }
}
