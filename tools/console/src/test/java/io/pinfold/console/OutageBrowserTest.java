package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.Diagnosis;
import io.pinfold.console.diagnosis.Participant;
import io.pinfold.console.diagnosis.PathDiagnoser;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.JobGuard;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Each page of member 2 stays open while the two other members are paused. Afterwards it has to agree with the diagnosis that {@code
 * pinfold why} prints, or with the reads behind the other commands.
 */
class OutageBrowserTest extends BrowserScene {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<Integer> OTHERS = List.of(1, 3);

    private Ensemble ensemble;
    private PinfoldClient user;

    @BeforeAll
    void startEnsemble() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(anyPort).withConsole(ConsoleMode.WRITE))
                .start();
        ensemble.awaitServing(TIMEOUT);
        user = PinfoldClient.builder(ensemble.connectString())
                .sessionTimeout(Duration.ofSeconds(40))
                .operationTimeout(TIMEOUT)
                .build();
        open(ensemble.server(2), "changes");
        browser.login();
    }

    @AfterEach
    void regainQuorum() throws InterruptedException {
        OTHERS.forEach(ensemble::resume);
        ensemble.awaitServing(TIMEOUT);
        user.sync("/");
    }

    @AfterAll
    void stopEnsemble() {
        if (user != null) {
            user.close();
            ensemble.close();
        }
    }

    private void loseQuorum() {
        OTHERS.forEach(ensemble::pause);
        awaitText(".notice", "Member 2 has no leader");
    }

    private void openThroughOutage(String page) throws InterruptedException {
        open(ensemble.server(2), page);
        loseQuorum();
        regainQuorum();
    }

    private Diagnosis why(String path) {
        return PathDiagnoser.examine(user, path);
    }

    /** Waits until the page calls itself current, and the cells of a selector have the expected texts. */
    private void assertAgrees(String selector, Callable<String> expected) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertEquals(
                        "live " + expected.call(),
                        browser.evaluate(
                                "(document.querySelector('.about.live') ? 'live ' : document.querySelector('.notice').textContent)"
                                        + " + [...document.querySelectorAll('" + selector
                                        + "')].map(each => each.textContent).join()")));
    }

    @Test
    void lockNamesItsNewHolder() throws Exception {
        Lease first = lock(user, "/lock", "first").acquire();
        var second = lock(user, "/lock", "second").acquireAsync();
        open(ensemble.server(2), "locks?path=/lock");
        awaitText("aside", "second");
        loseQuorum();
        browser.await("document.querySelector('aside table').hidden"); // the diagnosis has waited for a leader in vain
        regainQuorum();

        first.close();
        second.join();

        Callable<String> owners =
                () -> why("/lock").seats().stream().map(Participant::who).collect(Collectors.joining(","));
        assertEquals("second", owners.call());
        assertAgrees("aside > table:not([hidden]) td:nth-child(2)", owners);
        assertAgrees("section td:nth-child(3)", owners);
    }

    @Test
    void jobNamesItsRecord() throws Exception {
        openThroughOutage("jobs");

        assertTrue(JobGuard.builder(user, "/job")
                .period(Duration.ofDays(1))
                .owner("billing")
                .build()
                .runIfDue(_ -> {}));

        assertAgrees("td:nth-child(2) .name", () -> why("/job").facts().get("recorded by"));
    }

    @Test
    void queueCountsItsItems() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(user, "/queue", Codec.TEXT)) {
            queue.put("before");
            openThroughOutage("queues?path=/queue");

            queue.put("after");

            assertAgrees(
                    "section td:nth-child(3)",
                    () -> Long.toString(queue.inspect().size()));
            assertAgrees(
                    ".items td:first-child",
                    () -> queue.list().map(item -> item.id()).collect(Collectors.joining(",")));
        }
    }

    @Test
    void sessionListsWhatItHolds() throws Exception {
        try (PinfoldClient other = PinfoldClient.builder(ensemble.connectString())
                .sessionTimeout(Duration.ofSeconds(40))
                .operationTimeout(TIMEOUT)
                .build()) {
            other.sync("/");
            openThroughOutage("sessions?id=" + Json.hex(other.session().id()));

            try (Lease _ = lock(other, "/owned", "other").acquire()) {
                assertAgrees("aside td:first-child", () -> why("/owned").path());
                assertAgrees(
                        "aside h1", () -> why("/owned").holders().getFirst().sessionText());
            }
        }
    }

    @Test
    void ensembleNamesTheLeader() throws Exception {
        openThroughOutage("ensemble");

        assertAgrees("section > table:not([hidden]) tr:has(.accent) td:first-child", () -> {
            int leader = ensemble.awaitLeader(TIMEOUT);
            return leader + (leader == 2 ? " (this one)" : "");
        });
    }

    @Test
    void overviewNamesTheLeader() throws Exception {
        openThroughOutage("overview");

        assertAgrees(".members .leader b", () -> "Member " + ensemble.awaitLeader(TIMEOUT));
    }

    @Test
    void treeShowsTheChildrenAndTheValue() throws Exception {
        user.create("/tree", "before".getBytes(UTF_8));
        openThroughOutage("tree?path=/tree");

        user.set("/tree", "after".getBytes(UTF_8));
        user.create("/tree/child", null);

        assertAgrees("section td:first-child", () -> String.join(",", user.children("/tree")));
        assertAgrees("aside pre", () -> new String(user.get("/tree").data(), UTF_8));
    }

    @Test
    void changesListTheNextWrite() throws Exception {
        openThroughOutage("changes?path=/written");

        user.create("/written", null);

        assertAgrees(
                "td:nth-child(3)", () -> Json.hex(user.get("/written").stat().czxid()));
    }

    @Test
    void withoutAQuorumEachActionSaysSoAndThatNothingWasChanged() throws Exception {
        String cause = ", because there is no quorum: this member has no leader";
        try (WorkQueue<String> queue = WorkQueue.at(user, "/letters", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("refused");
            user.create("/unsaved", "old".getBytes(UTF_8));
            open(ensemble.server(2), "queues?path=/letters");
            awaitText("aside", "refused");
            loseQuorum();

            click("Retry all dead letters");
            awaitText("aside", "nothing was changed" + cause);
            go("locks?path=/any");
            awaitText("aside .alarm", "this path cannot be examined" + cause);
            go("tree?node=/unsaved");
            click("Edit");
            enter("textarea", "mine");
            click("Save");
            awaitText("aside .alarm", "nothing was changed" + cause);

            regainQuorum();
            assertEquals(1, queue.deadLetters().size());
        }
    }

    @Test
    void saveWithoutAQuorumKeepsItsTextAndCanBeRepeated() throws Exception {
        user.create("/saved", "old".getBytes(UTF_8));
        open(ensemble.server(2), "tree?node=/saved");
        click("Edit");
        enter("textarea", "mine");

        OTHERS.forEach(ensemble::pause);
        click("Save");
        browser.await("document.querySelector('aside .alarm').textContent !== ''");
        assertEquals("mine", typed());
        regainQuorum();
        assertEquals("old", new String(user.get("/saved").data(), UTF_8));
        browser.await("document.querySelector('.about.live') !== null");
        click("Save");

        assertAgrees("aside pre", () -> "mine");
        assertEquals(1, user.get("/saved").stat().version());
    }
}
