package io.pinfold.sample;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.testing.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** A temporary cluster of the PostgreSQL that Debian's package installs. */
final class PostgreSql {
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
    /** PostgreSQL refuses to run with these privileges, so its programs then run as the package's own user. */
    private static final boolean PRIVILEGED = System.getProperty("user.name").equals("root");

    private static final String USER = "postgres";

    private final Path programs;
    private final Path directory = Files.createTempDirectory("postgresql");

    private PostgreSql(Path programs) throws IOException {
        this.programs = programs;
    }

    /** Skips the test if PostgreSQL is not installed. */
    static Database start() throws IOException {
        Optional<Path> programs = findPrograms();
        assumeTrue(programs.isPresent(), "There is no PostgreSQL in " + VERSIONS);
        return new PostgreSql(programs.orElseThrow()).startCluster();
    }

    private static Optional<Path> findPrograms() throws IOException {
        if (!Files.isDirectory(VERSIONS)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .max(Comparator.naturalOrder());
        }
    }

    private Database startCluster() throws IOException {
        String password = UUID.randomUUID().toString();
        Path passwordFile = Files.writeString(directory.resolve("password"), password);
        if (PRIVILEGED) {
            for (Path path : List.of(directory, passwordFile)) {
                Files.setOwner(
                        path,
                        path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(USER));
            }
        }
        run("initdb", "--username=" + USER, "--pwfile=password", "--auth=scram-sha-256", "--no-locale", "--no-sync");
        int port = ServerProcess.freePort();
        String options = "-h 127.0.0.1 -p " + port + " -c unix_socket_directories= -c fsync=off";
        run("pg_ctl", "start", "--wait", "--timeout=180", "--options=" + options);
        return new Database("jdbc:postgresql://127.0.0.1:" + port + "/postgres", USER, password, this::stop);
    }

    private void stop() {
        try {
            run("pg_ctl", "stop", "--mode=immediate");
            FileSystemUtils.deleteRecursively(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void run(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (PRIVILEGED) {
            command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
        }
        command.addAll(List.of(programs.resolve(program).toString(), "--pgdata=data"));
        command.addAll(List.of(arguments));
        Path log = directory.resolve("log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        assertEquals(0, process.onExit().join().exitValue(), command + " failed:\n" + Files.readString(log));
    }
}
