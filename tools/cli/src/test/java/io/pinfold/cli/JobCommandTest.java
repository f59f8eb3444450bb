package io.pinfold.cli;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.FourLetterClient;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.locks.LockPlace;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import picocli.CommandLine;

/** Each test has a job of its own, whose period does not end while the tests run. */
@DisabledOnOs(OS.WINDOWS) // The commands are shell scripts.
@Tag("slow")
class JobCommandTest extends CommandScene {
    private static final Invocation SILENT = new Invocation(0, "", "");
    private static final List<String> PERIOD = List.of("--every", "9999mo", "--zone", "Europe/Berlin");
    /** It also ends with its directory. */
    private static final String UNTIL_FINISH =
            "echo begun >>runs; until [ -e finish ] || [ ! -e runs ]; do sleep 0.02; done";

    @Test
    void commandRunsOnceAndAllOtherCallsAreSilent() throws IOException {
        CompletableFuture<Invocation> first = begin(UNTIL_FINISH + "; echo $PINFOLD_PERIOD $PINFOLD_TOKEN >>runs");

        assertEquals(SILENT, job("echo during >>runs"));
        Files.createFile(dir.resolve("finish"));
        assertEquals(SILENT, first.join());
        assertEquals(SILENT, job("echo after >>runs"));

        long token = guard().build().inspect().lastFencingToken();
        assertEquals(List.of("begun", "2001-01-01T00:00:00+01:00 " + token), runs());
        assertEquals("pinfold: " + path() + " is not due\n", job("true", "-v").err());
    }

    @Test
    void guardWithThePeriodsOfOncePerSharesThePath() throws InterruptedException {
        assertTrue(guard().build().runIfDue(run -> {}));
        assertEquals(SILENT, job("exit 1"));

        client.set(path(), null);
        assertEquals(SILENT, job("true"));
        assertFalse(guard().build().runIfDue(run -> {}));
    }

    @Test
    void failedRunIsShownWithItsExitCodeAndRepeated() throws IOException {
        assertEquals(new Invocation(3, "", ""), job("echo failed >>runs; exit 3"));

        String why = invoke("why", path()).out();
        assertTrue(why.contains("failed with: exit code 3\n") && why.contains("the command's output"), why);
        assertEquals(SILENT, job("echo done >>runs"));
        assertEquals(List.of("failed", "done"), runs());
    }

    /** A signal reaches the thread of the command as an interrupt. */
    @Test
    void commandThatExitsWithZeroOnASignalDoesNotCompleteThePeriod() throws Exception {
        CompletableFuture<Invocation> stopped = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().start(() -> stopped.complete(job("trap 'exit 0' TERM; " + UNTIL_FINISH)));
        await().until(() -> !runs().isEmpty());

        thread.interrupt();

        assertEquals(143, stopped.join().exitCode());
        assertEquals(SILENT, job("echo done >>runs"));
        assertEquals(List.of("begun", "done"), runs());
    }

    @Test
    void lossEndsTheCommandAndLeavesThePeriodDue() throws IOException {
        CompletableFuture<Invocation> lost = begin("trap 'exit 0' TERM; " + UNTIL_FINISH);
        LockPlace holder = guard().build().inspect().running().orElseThrow();

        assertTrue(server.expireSession(holder.sessionId()));

        assertEquals(new Invocation(75, "", "pinfold: lost " + holder.path() + ": the session expired\n"), lost.join());
        assertEquals(SILENT, job("echo done >>runs"));
        assertEquals(List.of("begun", "done"), runs());
    }

    @Test
    void atMostOnceRepeatsNoFailure() throws IOException {
        assertEquals(3, job("echo failed >>runs; exit 3", "--at-most-once").exitCode());

        assertEquals(SILENT, job("echo again >>runs", "--at-most-once"));
        assertEquals(List.of("failed"), runs());
    }

    @Test
    void atMostOnceFinishesWithoutItsLeaseAndReportsTheLoss() throws IOException {
        CompletableFuture<Invocation> lost = begin(UNTIL_FINISH + "; echo done >>runs", "--at-most-once");
        long session = guard().build().inspect().running().orElseThrow().sessionId();
        Set<String> before = connectedSessions();

        assertTrue(server.expireSession(session));
        await().until(() -> !before.containsAll(connectedSessions())); // The client knows of its loss by then.
        Files.createFile(dir.resolve("finish"));

        assertEquals(75, lost.join().exitCode(), lost.join()::err);
        assertEquals(List.of("begun", "done"), runs());
    }

    @Test
    void runThatIsOlderThanAPeriodIsNamed() throws InterruptedException {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString());
                JobRun _ = JobGuard.builder(other, path())
                        .period(Duration.ofDays(1))
                        .owner("host\n7")
                        .build()
                        .tryBegin()
                        .orElseThrow()) {
            assertEquals(SILENT, dailyJobAfter(Duration.ofHours(5)));

            Invocation late = dailyJobAfter(Duration.ofDays(2));

            assertEquals(73, late.exitCode());
            assertTrue(late.err().startsWith("pinfold: host\\x0a7 has been running " + path()), late::err);
        }
    }

    @Test
    void pathWithOtherDataIsRefused() throws IOException {
        client.create(path(), "settings".getBytes(UTF_8));

        Invocation run = job("echo ran >>runs");

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("not a job record"), run::err);
        assertEquals(List.of(), runs());
    }

    @Test
    void helpWarnsOfARedirection() {
        String help = Invocation.of("job --help").out().replaceAll("\\s+", " ");

        assertTrue(help.contains("-- dump >FILE empties the file"), help);
    }

    private Invocation dailyJobAfter(Duration time) {
        ServerOptions servers = new ServerOptions();
        CommandLine command =
                new CommandLine(new JobCommand(servers, InstantSource.offset(InstantSource.system(), time)));
        command.getCommandSpec().addMixin("connection", servers.options());
        StringWriter err = new StringWriter();
        int exitCode = command.setCaseInsensitiveEnumValuesAllowed(true)
                .setErr(new PrintWriter(err))
                .execute("-s", server.connectString(), "--every=1d", "--zone=UTC", path(), "--", "false");
        return new Invocation(exitCode, "", err.toString());
    }

    private static Set<String> connectedSessions() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), server.clientPort());
        return Pattern.compile("sid=\\w+")
                .matcher(FourLetterClient.ask(address, 60_000, "cons").toString())
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    private CompletableFuture<Invocation> begin(String script, String... options) {
        CompletableFuture<Invocation> run = CompletableFuture.supplyAsync(() -> job(script, options), NEW_THREAD);
        await().until(() -> !runs().isEmpty() || run.isDone());
        return run;
    }

    private Invocation job(String script, String... options) {
        return invoke(
                "job",
                Stream.of(PERIOD, List.of(options), List.of(path(), "--", "sh", "-c", "cd '" + dir + "'; " + script))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    private JobGuard.Builder guard() {
        return JobGuard.builder(client, path())
                .period(Period.ofMonths(9999), ZonedDateTime.parse("2001-01-01T00:00+01:00[Europe/Berlin]"));
    }

    private String path() {
        return "/" + dir.getFileName();
    }

    private List<String> runs() throws IOException {
        Path runs = dir.resolve("runs");
        return Files.exists(runs) ? Files.readAllLines(runs) : List.of();
    }
}
