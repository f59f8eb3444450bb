package io.pinfold.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Clients for other languages that are installed on this machine. A test that misses one is skipped. Stateless but for a
 * directory for what it compiles and for output.
 */
record OtherLanguages(Path dir) {
    /** The folder of Node.js's global packages. The name is empty if there is no npm. */
    static final String NODE_PACKAGES =
            Objects.requireNonNullElseGet(System.getenv("NODE_PATH"), OtherLanguages::askNpmForItsRoot);

    private static String askNpmForItsRoot() {
        try (InputStream output = new ProcessBuilder("npm", "root", "-g")
                .redirectError(Redirect.DISCARD)
                .start()
                .getInputStream()) {
            return new String(output.readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            return ""; // it is not installed
        }
    }

    /** {@return the command for a Python script that uses kazoo} */
    List<String> python(Path script) throws Exception {
        for (String python : List.of("python3", "/usr/bin/python3")) {
            if (succeeds(python, "-c", "import kazoo")) {
                return List.of(python, script.toString());
            }
        }
        assumeTrue(false, "there is no python3 with kazoo (Debian: python3-kazoo)");
        return List.of();
    }

    /** {@return the command for a C program} */
    List<String> c(Path source) throws Exception {
        String program = program(source);
        assumeTrue(
                succeeds("cc", "-DTHREADED", "-o", program, source.toString(), "-lzookeeper_mt", "-lpthread"),
                "there is no C compiler with the client (Debian: gcc, libzookeeper-mt-dev)");
        return List.of(program);
    }

    /** {@return the command for a Go program} */
    List<String> go(Path source) throws Exception {
        String program = program(source);
        assumeTrue(
                succeeds("go", "build", "-o", program, source.toString()),
                "there is no Go with the client (Debian: golang-go, golang-github-samuel-go-zookeeper-dev)");
        return List.of(program);
    }

    /** {@return the command for a Node.js script that uses a package} */
    List<String> node(Path script, String installed) throws Exception {
        assumeTrue(
                succeeds("node", "-e", "require('" + installed + "')"),
                "there is no Node.js with the global package " + installed);
        return List.of("node", script.toString());
    }

    /** {@return a copy of a program among the resources} */
    Path resource(String name) throws IOException {
        try (var in = Objects.requireNonNull(OtherLanguages.class.getResourceAsStream("/clients/" + name))) {
            Path copy = dir.resolve(name);
            Files.write(copy, in.readAllBytes());
            return copy;
        }
    }

    /** Starts a command with more arguments. */
    ForeignProgram start(List<String> command, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(command);
        all.addAll(List.of(arguments));
        ProcessBuilder program = new ProcessBuilder(all);
        program.environment()
                .putAll(Map.of(
                        "GO111MODULE",
                        "off",
                        "GOPATH",
                        "/usr/share/gocode",
                        "GOCACHE",
                        dir.resolve("go-cache").toString(),
                        "NODE_PATH",
                        NODE_PACKAGES));
        return ForeignProgram.start(program, Files.createTempFile(dir, "output", ""));
    }

    private boolean succeeds(String... command) throws InterruptedException {
        try (ForeignProgram program = start(List.of(command))) {
            return program.awaitEnd() == 0;
        } catch (IOException e) {
            return false; // it is not installed
        }
    }

    private String program(Path source) {
        return dir.resolve(source.getFileName().toString().replace('.', '-')).toString();
    }
}
