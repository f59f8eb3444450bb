package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.election.LeaderObserver;
import io.pinfold.locks.DistributedLock;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Which processes {@code lock}, {@code elect} and {@code job} end and wait for. Each test has a session of its own, and signals nothing else. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class CommandProcessesTest extends CommandScene {
    /** After SIGTERM, it works on until the file "finish" exists. It also ends with its directory. */
    private static final String WORKER = """
            trap ': >$1.stopping' TERM
            echo $$ >$1.new; mv $1.new $1.pid
            until [ -e $1.stopping ] && [ -e finish ] || [ ! -e worker ]; do sleep 0.05; done
            """;

    private final List<ProcessHandle> started = new ArrayList<>();
    private String path = "";

    @BeforeEach
    void writeScripts() throws IOException {
        path = "/" + dir.getFileName();
        Files.writeString(dir.resolve("worker"), WORKER);
        Files.writeString(
                dir.resolve("pinfold"),
                "subcommand=$1; shift; exec '%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC %s $subcommand -s %s \"$@\""
                        .formatted(System.getProperty("java.home"), Main.class.getName(), server.connectString()));
    }

    @AfterEach
    void endWhatIsLeft() {
        started.forEach(ProcessHandle::destroyForcibly);
    }

    /** {@code timeout} gives the worker a process group of its own, so only pinfold can signal it. */
    @Test
    void signalToTheWholeGroupKeepsTheLockUntilTheOrphansHaveEnded() throws Exception {
        Process pinfold = start(
                "setsid -f sh worker daemon; timeout 1h sh worker job; true",
                "timeout 1h sh worker helper & exec sh pinfold lock $LOCK -- sh command");
        ProcessHandle job = worker("job");
        List<ProcessHandle> others = List.of(worker("helper"), worker("daemon"));

        signalGroup("TERM", pinfold);

        assertLockIsHeldUntilTheEndOf("job", job, pinfold);
        assertEquals(143, pinfold.exitValue());
        assertTrue(others.stream().allMatch(ProcFs::runs));
        assertFalse(exists("helper.stopping") || exists("daemon.stopping"));
    }

    @Test
    void serviceOwnsItsSessionAndSoNeedsNoMark() throws Exception {
        Process pinfold = start("env -i timeout 1h sh worker job; true", "exec sh pinfold lock $LOCK -- sh command");
        ProcessHandle job = worker("job");

        signalGroup("TERM", pinfold);

        assertLockIsHeldUntilTheEndOf("job", job, pinfold);
    }

    /** A script's background jobs ignore SIGINT. {@code script} provides the terminal. */
    @Test
    void commandReadsItsTerminalAndCtrlCEndsItsBackgroundJobs() throws Exception {
        Process terminal = start(
                "read -r name </dev/tty; sh worker $name & wait",
                "exec script -qec 'sleep 1000 & exec sh pinfold lock $LOCK -- sh command' /dev/null");
        type("typed\n", terminal);
        ProcessHandle job = worker("typed");
        started.addAll(terminal.descendants().toList());

        type("\3", terminal);

        assertLockIsHeldUntilTheEndOf("typed", job, terminal);
        assertEquals(130, terminal.exitValue());
    }

    @Test
    void commandThatIsKilledAloneDoesNotLeaveItsWorkers() throws Exception {
        Process pinfold = start("sh worker job; true", "sh pinfold lock $LOCK -- sh command; exit $?");
        ProcessHandle job = worker("job");

        job.parent().orElseThrow().destroyForcibly();

        assertLockIsHeldUntilTheEndOf("job", job, pinfold);
        assertEquals(137, pinfold.exitValue());
    }

    @Test
    void processThatStartsDuringTheStopIsTerminatedWhenItsParentEnds() throws Exception {
        Files.writeString(dir.resolve("parent"), """
                trap 'sh worker late & until [ -e leave ]; do sleep 0.05; done; exit' TERM
                echo $$ >parent.new; mv parent.new parent.pid
                while [ -e worker ]; do sleep 0.05; done
                """);
        Process pinfold = start("sh parent; true", "exec sh pinfold lock $LOCK -- sh command");
        worker("parent");
        pinfold.toHandle().destroy();
        ProcessHandle late = worker("late");
        assertFalse(exists("late.stopping"));

        Files.createFile(dir.resolve("leave"));

        assertLockIsHeldUntilTheEndOf("late", late, pinfold);
    }

    @Test
    @Tag("long")
    void slowStopIsReportedButNotCutShort() throws Exception {
        Process pinfold = start("sh worker job; true", "exec sh pinfold lock --grace 1ms $LOCK -- sh command");
        ProcessHandle job = worker("job");

        pinfold.toHandle().destroy();

        await().until(() -> output().contains("until these processes have ended: " + job.pid() + " ("));
        assertLockIsHeldUntilTheEndOf("job", job, pinfold);
    }

    @Test
    void guardSurvivesAKilledGroupAndFindsTheOrphans() throws Exception {
        Process pinfold = start(
                "setsid -f sh worker daemon; timeout 1h sh worker job; true",
                "timeout 1h sh worker helper & exec sh pinfold lock --grace 1s $LOCK -- sh command");
        ProcessHandle job = worker("job");
        List<ProcessHandle> others = List.of(worker("helper"), worker("daemon"));

        signalGroup("KILL", pinfold);

        await().until(() -> !ProcFs.runs(job));
        assertTrue(others.stream().allMatch(ProcFs::runs));
    }

    @Test
    void daemonOutlivesTheNormalEndOfANestedCommandButNotTheLossOfTheOuterLock() throws Exception {
        Process pinfold = start(
                "sh pinfold lock $LOCK-inner -- sh -c 'sh worker daemon &'; exec sh worker job",
                "sh pinfold lock --grace 100ms $LOCK -- sh command; exit $?");
        worker("job");
        ProcessHandle daemon = worker("daemon");
        assertFalse(exists("daemon.stopping"));

        lock().forceRelease(lock().inspect().holder().orElseThrow()).join();

        assertEquals(75, pinfold.waitFor(), output());
        await().until(() -> !ProcFs.runs(daemon));
    }

    @Test
    void candidateThatLosesWhileItStopsDoesNotCampaignAgain() throws Exception {
        Process pinfold =
                start("exec sh worker job", "exec sh pinfold elect --again --grace 100ms $LOCK -- sh command");
        worker("job");
        pinfold.toHandle().destroy();
        await().until(() -> exists("job.stopping"));

        try (LeaderObserver observer = LeaderObserver.at(client, path)) {
            assertTrue(server.expireSession(
                    observer.awaitLeader(Duration.ofMinutes(1)).orElseThrow().sessionId()));
        }

        await().until(() -> !pinfold.isAlive());
        assertEquals(75, pinfold.exitValue(), output());
    }

    /** Only root can take the right to signal other users away from pinfold, and leave it the right to become one. */
    @Test
    @Tag("long")
    void processOfAnotherUserIsRefusedOrNamedWhenItOutlivesTheLease() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "Only root can change its user");
        String elect =
                "exec setpriv --bounding-set -kill --inh-caps -kill sh pinfold elect --again --grace 0s $LOCK -- ";
        String otherUser = "setpriv --reuid 65534 sleep 180";
        assertEquals(2, start("", elect + otherUser).waitFor());
        assertTrue(output().contains("nothing was run, because setpriv would run the command as another"), output());

        Process pinfold = start("echo $$ >job.new; mv job.new job.pid; exec " + otherUser, elect + "sh command");
        ProcessHandle job = worker("job");
        await().until(() ->
                job.info().user().filter(user -> !user.equals("root")).isPresent());
        try (LeaderObserver observer = LeaderObserver.at(client, path)) {
            assertTrue(server.expireSession(
                    observer.awaitLeader(Duration.ofMinutes(1)).orElseThrow().sessionId()));
        }

        assertEquals(75, pinfold.waitFor());
        assertTrue(output().contains("run on without the lease: " + job.pid()), output());
    }

    /** As at a reboot, the command can exit before pinfold has noticed its own signal. */
    @Test
    void signalToTheWholeGroupLeavesAJobDueAlthoughItExitsWithZero() throws Exception {
        Files.createFile(dir.resolve("finish"));
        Process pinfold = start("", "exec sh pinfold job --every 9999mo --zone UTC $LOCK -- sh worker job");
        worker("job");

        signalGroup("TERM", pinfold);

        assertEquals(143, pinfold.waitFor(), output());
        assertEquals(0, client.get(path).stat().dataLength());
    }

    private void assertLockIsHeldUntilTheEndOf(String name, ProcessHandle worker, Process pinfold) throws Exception {
        await().until(() -> exists(name + ".stopping") || !pinfold.isAlive());
        assertTrue(ProcFs.runs(worker), output());
        assertFalse(lock().inspect().isFree(), output());

        Files.createFile(dir.resolve("finish"));

        await().pollInterval(Duration.ofMillis(5)).until(() -> lock().inspect().isFree());
        assertFalse(ProcFs.runs(worker));
        pinfold.waitFor();
    }

    /** Starts a shell as the leader of a new session. It gets the default signal handling, even if the tests run in the background. */
    private Process start(String command, String script) throws IOException {
        Files.writeString(dir.resolve("command"), command);
        ProcessBuilder builder = new ProcessBuilder("env", "--default-signal", "setsid", "sh", "-c", script)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("output").toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("SHELL", "/bin/sh");
        builder.environment().put("LOCK", path);
        Process process = builder.start();
        started.add(process.toHandle());
        return process;
    }

    /** {@return a worker, once it runs} */
    private ProcessHandle worker(String name) throws IOException {
        await().until(() -> exists(name + ".pid"));
        long pid = Long.parseLong(Files.readString(dir.resolve(name + ".pid")).strip());
        started.add(ProcessHandle.of(pid).orElseThrow());
        return started.getLast();
    }

    private static void signalGroup(String signal, Process leader) throws Exception {
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "kill -" + signal + " -" + leader.pid())
                        .start()
                        .waitFor());
    }

    private static void type(String keys, Process terminal) throws IOException {
        terminal.getOutputStream().write(keys.getBytes(US_ASCII));
        terminal.getOutputStream().flush();
    }

    private DistributedLock lock() {
        return DistributedLock.at(client, path);
    }

    private boolean exists(String file) {
        return Files.exists(dir.resolve(file));
    }

    private String output() throws IOException {
        return Files.readString(dir.resolve("output"));
    }
}
