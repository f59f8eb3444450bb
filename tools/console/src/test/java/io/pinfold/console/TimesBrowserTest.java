package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.queue.format.QueueNames;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The times and the causes that the console states are true, also after pauses and restarts. */
class TimesBrowserTest extends BrowserScene {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static Ensemble startEnsemble(Path dir) throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return Ensemble.builder(3)
                .dataDir(dir)
                .config(config -> config.withAdminAddress(anyPort).withConsole(ConsoleMode.READ))
                .start();
    }

    private static String alarm(String name, String severity, long sinceMillis) {
        return "{ name: '%s', severity: '%s', subject: '/a', since: '%s', cause: '', nextStep: '' }"
                .formatted(name, severity, Instant.ofEpochMilli(sinceMillis));
    }

    /** {@return the headline of an overview that is given these alarms, the worst first} */
    private String headline(String state, String alarms, String pending) {
        return browser.evaluate("""
                import('./overview.js').then(({ default: page }) => {
                  const section = document.createElement('section');
                  page.open(section).update('overview', { state: '%s', alarms: [%s], pending: [%s], unchecked: [], members: [], now: {} });
                  return section.querySelector('h1 b').textContent;
                })""".formatted(state, alarms, pending));
    }

    @Test
    void stateHasLastedSinceTheOldestAlarmThatCausesIt() {
        open("jobs");
        long start = System.currentTimeMillis() - 3_600_000;
        String both = alarm("deadlock", "warning", start + 600_000) + "," + alarm("long-wait", "warning", start);
        String pending = alarm("holder-silent", "warning", start - 60_000);

        assertEquals("Degraded since " + when(start), headline("degraded", both, pending));
        assertEquals(
                "Critical since " + when(start + 900_000),
                headline("critical", alarm("no-quorum", "critical", start + 900_000) + "," + both, ""));
    }

    @Test
    void pauseDoesNotShiftTheTimeOfALaterLoss(@TempDir Path dir) throws Exception {
        try (Ensemble ensemble = startEnsemble(dir)) {
            int frozen = ensemble.awaitLeader(TIMEOUT) % 3 + 1;
            open(ensemble.server(frozen), "locks");
            ensemble.pause(frozen);
            awaitText(".notice", "No sign of life"); // after six seconds
            ensemble.resume(frozen);
            ensemble.awaitServing(TIMEOUT);
            open(ensemble.server(frozen), "locks");

            long before = System.currentTimeMillis();
            ensemble.running().stream().filter(id -> id != frozen).forEach(ensemble::kill);

            awaitText(".notice", "has no leader");
            long after = System.currentTimeMillis();
            String notice = text(".notice");
            assertTrue(
                    LongStream.rangeClosed(before / 1000 - 1, after / 1000)
                            .anyMatch(second -> notice.contains(when(second * 1000))),
                    notice + " The others stopped at " + when(before));
        }
    }

    @Test
    void endOfTheConnectionDoesNotMakeThePageNewer() {
        open("jobs");
        for (String facts : List.of("outdated: 'has no leader', knownAt: 5000, heardAt: 59000", "heardAt: 5000")) {
            assertEquals(
                    "Not connected to member 2. This page shows what was known at " + when(5_000) + ".",
                    browser.evaluate(
                            "import('./frame.js').then(({ judge }) => judge({ member: 2, lostAt: 60000, parts: [], "
                                    + facts + " }, 70000).text)"));
        }
    }

    @Test
    void restartedFollowerBlamesNoLeaderAndALeaderAloneSaysWhy(@TempDir Path dir) throws Exception {
        try (Ensemble ensemble = startEnsemble(dir)) {
            int follower = ensemble.awaitLeader(TIMEOUT) % 3 + 1;
            ensemble.stop(follower);
            ensemble.restart(follower);
            ensemble.awaitServing(TIMEOUT);
            open(ensemble.server(follower), "ensemble");
            awaitText("section", "3 of 3 members up");
            assertFalse(text("section").matches("(?s).*Same leader again[^.]*stepped down.*"), text("section"));

            int leader = ensemble.awaitLeader(TIMEOUT);
            open(ensemble.server(leader), "ensemble");
            ensemble.running().stream().filter(id -> id != leader).forEach(ensemble::kill);

            awaitText("section", "Leader lost member " + leader + " lost its majority");
        }
    }

    @Test
    void alarmOfDeadLettersKeepsItsAgeAfterARestart(@TempDir Path dir) throws Exception {
        long since;
        try (PinfoldServer before = LoginTest.start(LoginTest.config().withDataDir(dir));
                PinfoldClient user = PinfoldClient.connect(before.connectString());
                WorkQueue<String> queue = WorkQueue.at(user, "/mail", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("refused");
            String buckets = QueueNames.items(QueueNames.deadLetters("/mail"));
            String bucket = buckets + "/" + user.children(buckets).getFirst();
            since = user.get(bucket + "/" + user.children(bucket).getFirst())
                    .stat()
                    .ctime();
        }

        try (PinfoldServer after = LoginTest.start(LoginTest.config().withDataDir(dir))) {
            open(after, "overview");

            awaitText(".alarms", "Dead letterssince " + when(since));
            assertEquals(
                    Instant.ofEpochMilli(since).toString(),
                    browser.evaluate(
                            "fetch('api/overview').then(answer => answer.json()).then(json => json.alarms[0].since)"));
        }
    }
}
