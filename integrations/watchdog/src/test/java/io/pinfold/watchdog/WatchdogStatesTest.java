package io.pinfold.watchdog;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Goes through the rows of the table in the manual with real processes. Those with namespaces need root. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class WatchdogStatesTest {
    private static final String ZNODE = "/application";

    @TempDir
    private Path dir;

    private Machine machine;
    private boolean isLocked;

    static List<Arguments> rows() throws IOException {
        List<Arguments> rows = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("../../docs/watchdog.md"))) {
            String[] cells = line.split(" *\\| *", -1);
            if (cells.length == 4 && !cells[1].matches("State|-+")) {
                rows.add(Arguments.of(cells[1], true));
                rows.add(Arguments.of(cells[1], false));
            }
        }
        assertEquals(26, rows.size(), "states of the manual, with and without a lock");
        return rows;
    }

    @BeforeEach
    void start() throws IOException {
        machine = new Machine(dir);
    }

    @AfterEach
    void stop() throws Exception {
        machine.close();
    }

    @ParameterizedTest(name = "{0}, locked: {1}")
    @MethodSource("rows")
    void watchdogDoesWhatTheManualSays(String state, boolean locked) throws Exception {
        isLocked = locked;
        switch (state) {
            case "The process is running" -> {
                machine.watch();
                launch(ZNODE);
                assertStays(ZNODE);
            }
            case "The process has exited" -> {
                machine.watch();
                assertEndsWith(launch(ZNODE));
            }
            case "The process exited while the watchdog was down" -> {
                kill(launch(ZNODE));
                machine.watch();
                machine.awaitEnd(ZNODE);
            }
            case "Another process has reused its PID" -> anotherProcessHasItsNumber();
            case "`/proc` hides the process (`hidepid`, `ProtectProc`)" -> procHidesTheProcess();
            case "The process is in another container" -> processIsInAnotherContainer();
            case "The process is in another time namespace" -> processIsInAnotherTimeNamespace();
            case "Another process has taken over the file" -> anotherProcessHasTakenOverTheFile();
            case "The file or the directory was deleted" -> directoryWasDeleted();
            case "The file cannot be read, or has an unknown format" -> fileCannotBeRead();
            case "No server is reachable" -> noServerAnswers();
            case "The servers refuse the login, or a TLS file is missing" -> {
                retriesUntil(() -> machine.settings().sasl("nobody", () -> new char[] {'x'}));
                retriesUntil(() -> {
                    throw new IllegalArgumentException("--tls-trust: the file cannot be read");
                });
            }
            case "The servers do not know the session" -> serversDoNotKnowTheSession();
            default -> throw new AssertionError("The manual has a new state: " + state);
        }
    }

    private Process launch(String znode) throws IOException {
        return launchIn(List.of(), znode);
    }

    private Process launchIn(List<String> command, String znode) throws IOException {
        return isLocked
                ? machine.launchIn(command, znode)
                : machine.launchIn(command, znode, znode.substring(1) + ".session");
    }

    private static void kill(Process process) throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    private void assertStays(String znode) {
        machine.awaitChecks();
        assertTrue(machine.has(znode), () -> znode + " " + machine.problems);
    }

    private void assertEndsWith(Process process) throws InterruptedException {
        kill(process);
        machine.awaitEnd(ZNODE);
    }

    /** {@return the only file} */
    private Path file() throws IOException {
        return machine.files().get(0);
    }

    private void anotherProcessHasItsNumber() throws Exception {
        Process process = launch(ZNODE);
        kill(process);
        String line = Files.readString(file());
        Files.writeString(
                file(),
                line.replace(
                        " " + process.pid() + " ", " " + ProcessHandle.current().pid() + " "));
        machine.watch();
        machine.awaitEnd(ZNODE);
    }

    private void procHidesTheProcess() throws Exception {
        assumeNamespaces("--mount");
        Process process = launch(ZNODE);
        machine.watchIn(
                "unshare",
                "--mount",
                "--propagation",
                "private",
                "sh",
                "-c",
                "mount -t tmpfs none /proc/" + process.pid() + " && exec \"$0\" \"$@\"");
        if (!isLocked) {
            machine.awaitProblem("/proc hides process " + process.pid());
        }
        assertStays(ZNODE);
        assertEndsWith(process);
    }

    private void processIsInAnotherContainer() throws Exception {
        assumeNamespaces("--pid", "--fork", "--mount-proc");
        machine.watch();
        Process process = launchIn(List.of("unshare", "--pid", "--fork", "--mount-proc", "--kill-child"), ZNODE);
        assertStays(ZNODE);
        if (isLocked) {
            assertEndsWith(process);
        } else {
            machine.awaitProblem("another system or container");
            kill(process);
            assertStays(ZNODE);
        }
    }

    private void processIsInAnotherTimeNamespace() throws Exception {
        assumeNamespaces("--time", "--boottime", "9999");
        machine.watch();
        Process process = launchIn(List.of("unshare", "--time", "--boottime", "9999"), ZNODE);
        if (!isLocked) {
            machine.awaitProblem("time namespace");
        }
        assertStays(ZNODE);
        assertEndsWith(process);
    }

    private void anotherProcessHasTakenOverTheFile() throws Exception {
        machine.watch();
        Process former = launch("/former");
        Path file = file();
        machine.awaitChecks();
        Process next = launch(ZNODE);
        for (Path other : machine.files()) {
            if (!other.equals(file)) {
                Files.move(other, file, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        kill(former);
        assertStays(ZNODE);
        assertEndsWith(next);
        assertTrue(machine.has("/former"));
    }

    private void directoryWasDeleted() throws Exception {
        Process process = launch(ZNODE);
        // The directory must vanish in one step, because the process may put its file back at any time.
        Files.move(machine.sessions, dir.resolve("deleted"));
        if (isLocked) {
            machine.awaitRegistration();
        }
        machine.watch();
        if (isLocked) {
            assertEndsWith(process);
        } else {
            kill(process);
            assertStays(ZNODE);
        }
    }

    private void fileCannotBeRead() throws Exception {
        Files.write(machine.sessions.resolve("bytes.session"), new byte[] {(byte) 0xff, (byte) 0xfe, 'x'});
        Files.createDirectory(machine.sessions.resolve("directory.session"));
        Files.createSymbolicLink(machine.sessions.resolve("link.session"), Path.of("link.session"));
        assertEquals(
                0,
                new ProcessBuilder(
                                "mkfifo",
                                machine.sessions.resolve("fifo.session").toString())
                        .start()
                        .waitFor());
        machine.watch();
        Process process = launch(ZNODE);
        assertEndsWith(process);
        for (String name : List.of("bytes", "directory", "fifo", "link")) {
            machine.awaitProblem(name + ".session");
        }
    }

    private void noServerAnswers() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Supplier<ClientBuilder> settings = () -> {
            attempts.incrementAndGet();
            return machine.settings();
        };
        AutoCloseable former = machine.watch(settings);
        Process process = launch(ZNODE);
        assertStays(ZNODE);
        machine.stopServer();
        kill(process);
        await().atMost(Machine.SOON).until(() -> attempts.get() > 0);
        former.close();
        int before = attempts.get();
        machine.watch(settings);
        await().atMost(Machine.SOON).until(() -> attempts.get() > before);
        machine.startServer();
        machine.awaitEnd(ZNODE);
    }

    /** Five attempts take at least 1.5 seconds. */
    private void retriesUntil(Supplier<ClientBuilder> wrong) throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        kill(launch(ZNODE));
        long begin = System.nanoTime();
        try (AutoCloseable watchdog =
                machine.watch(() -> attempts.incrementAndGet() <= 5 ? wrong.get() : machine.settings())) {
            machine.awaitEnd(ZNODE);
        }
        assertTrue(System.nanoTime() - begin > 1_500_000_000L);
        machine.awaitProblem("cannot end the sessions");
    }

    private void serversDoNotKnowTheSession() throws Exception {
        kill(launch(ZNODE));
        try (PinfoldServer other = PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                AutoCloseable wrong = machine.watch(() -> PinfoldClient.builder(other.connectString()))) {
            machine.awaitProblem("belongs to another ensemble");
            assertTrue(machine.has(ZNODE));
        }
        machine.watch();
        machine.awaitEnd(ZNODE);
        await().atMost(Machine.SOON).until(() -> machine.files().isEmpty());
    }

    private static void assumeNamespaces(String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare"));
        command.addAll(List.of(options));
        command.add("true");
        assumeTrue(new ProcessBuilder(command).start().waitFor() == 0, "unshare needs root here");
    }
}
