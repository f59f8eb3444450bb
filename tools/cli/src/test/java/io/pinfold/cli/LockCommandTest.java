package io.pinfold.cli;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.LockPlace;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.testing.scene.ClosedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Commands that run while a lock is held. */
@DisabledOnOs(OS.WINDOWS) // the commands are shell scripts
@Tag("slow")
class LockCommandTest extends CommandScene {
    @Test
    void runsTheCommandWithTheTokenInItsEnvironmentAndEndsWithItsCode() throws IOException {
        Invocation run = lock(
                "/locks/told",
                "--owner",
                "me",
                "--",
                "sh",
                "-c",
                "echo $PINFOLD_TOKEN $PINFOLD_PATH $PINFOLD_LEASE $PINFOLD_SESSION $PINFOLD_SERVERS > " + file("said")
                        + "; exit 7");

        assertEquals(7, run.exitCode(), run.err());
        String[] words = Files.readString(file("said")).trim().split(" ");
        assertTrue(Long.parseLong(words[0]) > 0);
        assertEquals("/locks/told", words[1]);
        assertTrue(words[2].startsWith("/locks/told/_c_"), words[2]);
        assertTrue(words[3].startsWith("0x"), words[3]);
        assertEquals(server.connectString(), words[4]);
        assertEquals("", run.out() + run.err());
        assertTrue(lockAt("/locks/told").inspect().isFree());
    }

    @Test
    void holdsTheLockWhileTheCommandRunsAndShowsWhoItIs() throws IOException {
        CompletableFuture<Invocation> run = begin(
                "/locks/held",
                "--owner",
                "me",
                "--",
                "sh",
                "-c",
                started() + "; until [ -e " + file("go") + " ]; do sleep 0.02; done");
        child(run);
        LockPlace holder = lockAt("/locks/held").inspect().holder().orElseThrow();

        assertEquals("me", holder.owner());
        assertEquals(73, lock("/locks/held", "--try", "true").exitCode());
        Invocation late = lock("/locks/held", "--wait", "100ms", "true");
        assertEquals(73, late.exitCode());
        assertEquals(
                "pinfold: could not acquire the lock /locks/held within 100 ms; to see who holds it, run: pinfold why /locks/held\n",
                late.err());
        Files.writeString(dir.resolve("go"), "\n");
        assertEquals(0, run.join().exitCode(), run.join().err());
    }

    @Test
    void endsTheCommandAndWhatItStartedWhenTheLockIsLost() throws Exception {
        CompletableFuture<Invocation> run =
                begin("/locks/lost", "--", "sh", "-c", "sleep 1000 & " + started() + "; wait");
        ProcessHandle child = child(run);
        List<ProcessHandle> family =
                Stream.concat(Stream.of(child), child.descendants()).toList();

        LockPlace holder = lockAt("/locks/lost").inspect().holder().orElseThrow();
        assertTrue(server.expireSession(holder.sessionId()));

        assertEquals(75, run.join().exitCode());
        assertEquals(
                "pinfold: lost " + holder.path() + ": the session expired\n",
                run.join().err());
        for (ProcessHandle each : family) {
            each.onExit().get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void killsACommandThatDoesNotEnd() throws Exception {
        CompletableFuture<Invocation> run = begin(
                "/locks/stubborn",
                "--grace",
                "20ms",
                "--",
                "sh",
                "-c",
                "trap '' TERM; " + started() + "; while :; do sleep 0.05; done");
        ProcessHandle child = child(run);

        LockPlace holder = lockAt("/locks/stubborn").inspect().holder().orElseThrow();
        lockAt("/locks/stubborn").forceRelease(holder).join();

        assertEquals(75, run.join().exitCode());
        assertEquals(
                "pinfold: lost " + holder.path() + ": its znode was deleted\n",
                run.join().err());
        assertFalse(child.isAlive());
    }

    /** See also {@code ElectCommandTest}, {@code WhyCommandTest}. */
    @Test
    void endsTheCommandBeforeAServerThatIsSilentCanGiveTheLockAway() throws Exception {
        PinfoldServer silent = PinfoldServer.start(ServerConfig.standalone().withTickTime(Duration.ofMillis(100)));
        CompletableFuture<Invocation> run;
        try (silent) {
            String loop = loop();
            run = CompletableFuture.supplyAsync(
                    () -> Invocation.of(
                            "lock",
                            "-s",
                            silent.connectString(),
                            "--session-timeout",
                            "2s",
                            "/silent",
                            "--",
                            "sh",
                            "-c",
                            loop),
                    NEW_THREAD);
            child(run);
        }

        assertEquals(75, run.join().exitCode());
        assertTrue(
                run.join().err().endsWith("no server responded in time, so the session may expire\n"),
                run.join().err());
    }

    @Test
    void endsTheCommandAtOnceWhenUncertainIfToldSo() throws Exception {
        PinfoldServer gone = PinfoldServer.start(ServerConfig.standalone().withTickTime(Duration.ofSeconds(2)));
        CompletableFuture<Invocation> run;
        try (gone) {
            String loop = loop();
            run = CompletableFuture.supplyAsync(
                    () -> Invocation.of(
                            "lock",
                            "-s",
                            gone.connectString(),
                            "--session-timeout",
                            "4s",
                            "--uncertain",
                            "stop",
                            "/gone",
                            "--",
                            "sh",
                            "-c",
                            loop),
                    NEW_THREAD);
            child(run);
        }

        assertEquals(75, run.join().exitCode());
        assertTrue(
                run.join().err().endsWith(": the connection was lost\n"),
                run.join().err());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aProcessThatEndedDoesNotKeepTheLockThoughItsParentNeverAsksForIt() throws Exception {
        Process parent = new ProcessBuilder("sh", "-c", "sleep 1000 & exec sleep 1000").start();
        try {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> parent.children().count() == 1);
            ProcessHandle ended = parent.children().findFirst().orElseThrow();
            assertTrue(ProcFs.runs(ended));

            ended.destroy();

            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> !ProcFs.runs(ended));
            assertTrue(ended.isAlive(), "It is a zombie");
        } finally {
            parent.destroyForcibly();
        }
    }

    @Test
    void aSignalDuringTheReleaseDoesNotKeepTheLock() throws Exception {
        for (int i = 0; i < 20; i++) {
            PinfoldClient client;
            try (SignalRelay signals = SignalRelay.toThisThread()) {
                client = signals.closing(PinfoldClient.connect(server.connectString()));
                DistributedLock.at(client, "/locks/late").acquire();
                Thread.currentThread().interrupt(); // as the relay does
                client.close();
            }
            assertEquals(SessionState.CLOSED, client.session().state());
            assertTrue(lockAt("/locks/late").inspect().isFree());
        }
    }

    @Test
    void waitsForItsTurn() throws Exception {
        CompletableFuture<Invocation> run;
        try (Lease first = lockAt("/locks/turn").acquire()) {
            run = begin("/locks/turn", "--", "sh", "-c", "echo $PINFOLD_TOKEN > " + file("token"));
            while (lockAt("/locks/turn").inspect().waiters().isEmpty()) {
                assertFalse(run.isDone());
            }
            assertFalse(Files.exists(file("token")));
            first.ensureHeld();
        }

        assertEquals(0, run.join().exitCode());
        assertTrue(Files.exists(file("token")));
    }

    @Test
    void saysWhatKeepsACommandFromRunning() throws IOException {
        Path notExecutable = Files.writeString(file("text"), "true\n");
        assertEquals(126, lock("/locks/none", "--", notExecutable.toString()).exitCode());
        assertEquals(127, lock("/locks/none", "--", file("absent").toString()).exitCode());
        assertEquals(127, lock("/locks/none", "--", "no-such-command-anywhere").exitCode());
        assertEquals(126, lock("/locks/none", "--", dir.toString()).exitCode());
        Path withoutInterpreter = Files.writeString(file("script"), "#!/no/such/shell\n");
        assertTrue(withoutInterpreter.toFile().setExecutable(true));
        assertEquals(
                127, lock("/locks/none", "--", withoutInterpreter.toString()).exitCode());
        assertTrue(lockAt("/locks/none").inspect().isFree());
        try (ClosedPort nowhere = new ClosedPort()) {
            assertEquals(
                    69,
                    Invocation.of(
                                    "lock",
                                    "-s",
                                    nowhere.connectString(),
                                    "--connect-timeout",
                                    "50ms",
                                    "/x",
                                    "--",
                                    "true")
                            .exitCode());
        }
        assertEquals(2, Invocation.of("lock", "/x").exitCode());
        assertEquals(2, lock("no-path", "--", "true").exitCode());
        assertEquals(2, lock("/x", "--wait", "soon", "--", "true").exitCode());
    }

    @Test
    void fileOnThePathThatCannotBeExecutedIsNotReportedAsMissing() throws Exception {
        Files.writeString(file("text"), "true\n");
        ProcessBuilder pinfold = process("/locks/none", "--", "text");
        pinfold.environment().merge("PATH", dir.toString(), (others, own) -> others + ":" + own);

        assertEquals(126, pinfold.start().waitFor());
    }

    @Test
    void commandAndItsDescendantsEndWhenPinfoldIsKilled() throws Exception {
        String worker = "trap '' TERM; " + loop();
        Process pinfold =
                startProcess("/locks/killed", "--grace", "1s", "--", "sh", "-c", "sh -c \"$0\" & wait", worker);
        ProcessHandle grandchild = child(pinfold.onExit());
        ProcessHandle child = grandchild.parent().orElseThrow();
        try {
            pinfold.destroyForcibly();

            Awaitility.await().until(() -> !ProcFs.runs(child) && !ProcFs.runs(grandchild));
        } finally {
            grandchild.destroyForcibly();
        }
    }

    @Test
    void passesASignalOnAndLeavesTheOutputAlone() throws Exception {
        String script = "trap 'echo ending; exit 5' TERM; printf 'a b'; " + loop();
        Process pinfold = startProcess("/locks/signal", "--", "sh", "-c", script);
        child(pinfold.onExit());

        pinfold.destroy();

        assertTrue(pinfold.waitFor(2, TimeUnit.MINUTES));
        assertEquals(5, pinfold.exitValue());
        assertEquals("a bending\n", Files.readString(file("out")));
        assertEquals("", Files.readString(file("err")));
        assertTrue(lockAt("/locks/signal").inspect().isFree());
    }

    private Process startProcess(String... args) throws IOException {
        return process(args).start();
    }

    private ProcessBuilder process(String... args) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Stream<String> launcher = Stream.of(
                java,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "lock",
                "-s",
                server.connectString());
        return new ProcessBuilder(Stream.concat(launcher, Stream.of(args)).toList())
                .redirectOutput(file("out").toFile())
                .redirectError(file("err").toFile());
    }

    private static DistributedLock lockAt(String path) {
        return DistributedLock.at(client, path);
    }

    private static Invocation lock(String... args) {
        return invoke("lock", args);
    }

    private static CompletableFuture<Invocation> begin(String... args) {
        return CompletableFuture.supplyAsync(() -> lock(args), NEW_THREAD);
    }

    /** {@return shell code that says that it runs, and who it is} */
    private String started() {
        return "echo $$ > " + file("starting") + "; mv " + file("starting") + " " + file("started");
    }

    private String loop() {
        return started() + "; while :; do sleep 0.05; done";
    }

    /** {@return the command, once it runs} */
    private ProcessHandle child(CompletableFuture<?> run) throws IOException {
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> Files.exists(file("started")) || run.isDone());
        return ProcessHandle.of(Long.parseLong(Files.readString(file("started")).trim()))
                .orElseThrow();
    }

    private Path file(String name) {
        return dir.resolve(name);
    }
}
