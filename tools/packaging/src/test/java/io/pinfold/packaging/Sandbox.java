package io.pinfold.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs shell commands in network, mount and PID namespaces of their own, from the root directory of the repository. Their ports,
 * bridges and firewall rules do not touch the machine, and all processes end with the sandbox or with this JVM.
 */
final class Sandbox implements AutoCloseable {
    static final Path PROJECT = Path.of("../..").toAbsolutePath().normalize();
    static final String PREVIOUS_RELEASE = "f4f30dfc";

    private static final String NEW_NAMESPACES = "exec unshare --net --mount --pid --fork --kill-child --mount-proc"
            + " bash -ec 'ip link set lo up; mount -t tmpfs tmpfs /run; echo namespaces ready; read -r'";
    private static final Duration TIMEOUT = Duration.ofMinutes(15);

    private final Path dir;
    private final Map<String, String> environment;
    private final Command holder;
    private final long init;

    /** A started command, and the file with its standard output and error. */
    record Command(String lines, Process process, Path log) {
        int exitCode() throws InterruptedException {
            assertTrue(process.waitFor(30, TimeUnit.MINUTES), this::toString);
            return process.exitValue();
        }

        /** {@return the output, after a successful end} */
        String result() throws InterruptedException {
            assertEquals(0, exitCode(), this::toString);
            return output().strip();
        }

        void awaitOutput(String text) {
            await().atMost(TIMEOUT).until(() -> !process.isAlive() || output().contains(text));
            assertContains(text, output());
        }

        String output() {
            try {
                return new String(Files.readAllBytes(log), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public String toString() {
            return lines + "\n" + output();
        }
    }

    /** Skips the test if one of the programs is missing. */
    Sandbox(Path dir, Map<String, String> environment, String... programs) throws IOException {
        this(NEW_NAMESPACES, dir, environment, programs);
    }

    /**
     * Uses the namespaces that other commands create with {@code unshare --fork}.
     *
     * @param holding prints "namespaces ready", and keeps the namespaces until its standard input ends
     */
    Sandbox(String holding, Path dir, Map<String, String> environment, String... programs) throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "Only root can create the namespaces");
        Stream.concat(Stream.of("unshare", "nsenter", "ip"), Stream.of(programs))
                .forEach(program -> assumeTrue(isInstalled(program), "There is no " + program));
        this.dir = dir;
        this.environment = environment;
        holder = start(List.of(), holding);
        try {
            holder.awaitOutput("namespaces ready");
            init = Stream.concat(
                            Stream.of(holder.process().toHandle()),
                            holder.process().children())
                    .filter(process -> process.info().command().orElse("").endsWith("/unshare"))
                    .flatMap(ProcessHandle::children)
                    .findFirst()
                    .orElseThrow()
                    .pid();
        } catch (AssertionError | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** {@return what the commands that hold the namespaces have printed} */
    String log() {
        return holder.output();
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }

    static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "There is no \"" + expected + "\" in:\n" + text);
    }

    /** {@return the command that runs a class of this test's class path} */
    static String java(Class<?> main) {
        return System.getProperty("java.home") + "/bin/java -XX:TieredStopAtLevel=1 -cp '"
                + System.getProperty("java.class.path") + "' " + main.getName();
    }

    /** {@return a file of the previous release} */
    String released(String path) throws IOException, InterruptedException {
        assumeHistory();
        return run("git show " + PREVIOUS_RELEASE + ":" + path) + "\n";
    }

    static void assumeHistory() {
        assumeTrue(Files.exists(PROJECT.resolve(".git")), "There is no git repository with the release");
    }

    /** {@return the output of commands that must succeed} */
    String run(String lines) throws IOException, InterruptedException {
        return start(lines).result();
    }

    /** {@return the output of commands that must fail} */
    String fail(String lines) throws IOException, InterruptedException {
        Command command = start(lines);
        assertNotEquals(0, command.exitCode(), command::toString);
        return command.output();
    }

    /** {@return the output of commands that are repeated until they succeed} */
    String retry(String lines) {
        List<String> outputs = new ArrayList<>();
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(500)).untilAsserted(() -> outputs.add(run(lines)));
        return outputs.get(0);
    }

    Command start(String lines) throws IOException {
        return start(
                List.of(
                        "nsenter",
                        "--target",
                        String.valueOf(init),
                        "--net",
                        "--mount",
                        "--pid",
                        "--ipc",
                        "--uts",
                        "--cgroup",
                        "--wd"),
                lines);
    }

    /** {@return the output of commands that need the machine's network to download packages} */
    String runOnline(String lines) throws IOException, InterruptedException {
        return start(List.of("unshare", "--mount"), lines).result();
    }

    private Command start(List<String> prefix, String lines) throws IOException {
        Path log = Files.createTempFile(dir, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(prefix.stream(), Stream.of("bash", "-o", "pipefail", "-ec", lines))
                                .toList())
                .directory(PROJECT.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // These variables could lead a command to the user's own engine, cluster or ensemble.
        builder.environment()
                .keySet()
                .removeIf(name -> name.matches("(DOCKER|CONTAINER|COMPOSE|HELM|PINFOLD)_.*|(CONTAINERD|ETCD|KUBE).*"));
        builder.environment().putAll(environment);
        return new Command(lines, builder.start(), log);
    }

    @Override
    public void close() throws IOException {
        holder.process().getOutputStream().close();
        holder.process().onExit().join();
    }
}
