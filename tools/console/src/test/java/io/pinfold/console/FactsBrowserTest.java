package io.pinfold.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.console.monitor.Health;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lists and values in a real browser show what is stored, and what the address asks for. */
class FactsBrowserTest extends BrowserScene {
    private static final String BOX = "section input";
    private static final String BADGES = "document.querySelectorAll('tbody .badge.critical').length";

    @Test
    void changesAreStillListedAfterNobodyLookedForAMinute() throws Exception {
        AtomicLong nanos = new AtomicLong();
        AtomicLong step = new AtomicLong();
        ClockedConsoleProvider.CLOCK.set(() -> nanos.addAndGet(step.get()));
        try (PinfoldServer own = LoginTest.start(LoginTest.config());
                PinfoldClient writer = PinfoldClient.connect(own.connectString())) {
            open(own, "changes");
            awaitText("section", "since");
            LoginTest.eventually(() -> {
                writer.create("/timeout-" + System.nanoTime(), null); // the console may only just have begun to record
                return text("section").contains("/timeout-");
            });
            browser.visit("about:blank");
            step.set(TimeUnit.SECONDS.toNanos(70));
            AtomicLong last = new AtomicLong(-1);
            await("the console rests, so it no longer reads its clock")
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> last.getAndSet(nanos.get()) == nanos.get());
            step.set(0);

            open(own, "changes");
            awaitText("tbody", "/timeout-");
        } finally {
            ClockedConsoleProvider.CLOCK.remove();
        }
    }

    @Test
    void jsonKeepsItsDigitsKeysAndOrder() {
        create(
                "/tenant",
                "{\"tenantId\":1234567890123456789, \"price\":19.90,\"2\":[ ],\"1\":[1e3,\"a\\\", {b\"],\"1\":{}}");
        open("tree?node=/tenant");
        awaitText("aside pre", "tenantId");

        assertEquals("""
                {
                  "tenantId": 1234567890123456789,
                  "price": 19.90,
                  "2": [],
                  "1": [
                    1e3,
                    "a\\", {b"
                  ],
                  "1": {}
                }""", text("aside pre"));
    }

    @Test
    void textThatIsCutInsideACharacterIsStillText() {
        create("/euros", "€".repeat(30_000));
        open("tree?node=/euros");
        awaitText("aside", "Only the beginning is shown");

        assertEquals("€".repeat((1 << 16) / 3), text("aside pre"));
    }

    private static PinfoldServer startWith(Path dir, String settings) throws Exception {
        return LoginTest.start(ServerConfig.load(Files.writeString(
                dir.resolve("zoo.cfg"),
                "clientPort=0\nadmin.serverPort=0\npinfold.jmx=false\npinfold.console=read\nforceSync=no\ndataDir="
                        + dir.resolve("data") + "\n" + settings)));
    }

    private static void formCycle(PinfoldClient one, PinfoldClient two) throws InterruptedException {
        lock(one, "/orders", "one").acquire();
        lock(two, "/invoices", "two").acquire();
        var unused = lock(one, "/invoices", "one").acquireAsync();
        unused = lock(two, "/orders", "two").acquireAsync();
    }

    @Test
    void newCycleIsNamedOnlyInTheDetailPane(@TempDir Path dir) throws Exception {
        try (PinfoldServer own = startWith(dir, "pinfold.alarmDelaySeconds=3600");
                PinfoldClient one = PinfoldClient.connect(own.connectString());
                PinfoldClient two = PinfoldClient.connect(own.connectString())) {
            formCycle(one, two);
            var info = ClockedConsoleProvider.OPENED.get().info();
            LoginTest.eventually(() -> !Health.of(info).pending().isEmpty());

            open(own, "locks?path=/orders");
            awaitText("aside", "deadlock, if the same threads");
            awaitText("section", "2 with waiters");
            assertEquals("0", browser.evaluate(BADGES));
            open(own, "sessions");
            awaitText("section", "1 waiter");
            assertEquals("0", browser.evaluate(BADGES));
        }
    }

    @Test
    void lastingCycleIsLabelledOnAllItsLocksAndSessions(@TempDir Path dir) throws Exception {
        try (PinfoldServer own = startWith(dir, "pinfold.alarmDelaySeconds=1");
                PinfoldClient one = PinfoldClient.connect(own.connectString());
                PinfoldClient two = PinfoldClient.connect(own.connectString())) {
            formCycle(one, two);

            open(own, "locks");
            browser.await(BADGES + " === 2");
            assertEquals("deadlock", text("tbody .badge"));
            open(own, "sessions");
            browser.await(BADGES + " === 2");
        }
    }

    private void awaitBox(String selector, String text) {
        browser.await("document.querySelector('" + selector + "').value === '" + text + "'");
    }

    @Test
    void filtersAndTheirListsFollowBack() throws Exception {
        lock(client, "/back/apples", "picker").acquire();
        lock(client, "/back/pears", "picker").acquire();
        for (String page : new String[] {"jobs", "queues", "sessions", "locks"}) {
            open(page + "?filter=back");
            browser.evaluate("location.hash += '&other=entry'");
            enter(BOX, "apples");
            browser.await("location.hash.includes('apples')");
            awaitNoText("section", "pears");
            browser.evaluate("history.back()");
            awaitBox(BOX, "back");
        }
        awaitText("section", "/back/pears");
    }

    @Test
    void pathAndFilterOfChangesFollowBack() {
        open("changes?path=/first");
        create("/first", "");
        awaitText("tbody", "/first");
        browser.evaluate("location.hash = '#/changes?path=/second'");
        awaitBox(BOX, "/second");
        enter("input[placeholder=Filter]", "nothing");
        browser.evaluate("history.back()");

        awaitBox(BOX, "/first");
        awaitBox("input[placeholder=Filter]", "");
        awaitText("tbody", "/first");
    }

    @Test
    void searchFindsAPathAndFollowsBack() {
        create("/config/mail/timeout/unit", "");
        open("tree");
        enter(BOX, "/config/mail/");
        awaitText("section", "1 znode found");
        browser.evaluate("document.querySelector('p.path a').click()");
        awaitText("aside h1", "/config/mail");
        awaitBox(BOX, "");
        awaitNoText("section", "found");

        browser.evaluate("history.back()");
        awaitText("section", "1 znode found");
        awaitBox(BOX, "/config/mail/");
        browser.evaluate("history.back()");
        awaitNoText("section", "found");
        awaitBox(BOX, "");
    }

    @Test
    void filtersFindAWaiterAndTheNameOfASession() throws Exception {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            lock(client, "/wanted", "holder").acquire();
            lock(client, "/unwanted", "holder").acquire();
            var _ = lock(other, "/wanted", "Reports-7").acquireAsync();
            LoginTest.eventually(() -> client.children("/wanted").size() == 2);

            for (String filter :
                    new String[] {"reports", Json.hex(other.session().id())}) {
                open("locks?filter=" + filter);
                awaitText(".sum", "1 lock, 1 with waiters");
            }
            open("sessions?filter=reports");
            awaitText("tbody", "Reports-7");
            assertEquals("1 session", text(".sum").split(";", -1)[0]);
        }
    }

    @Test
    void handOverThatTheConsoleDidNotSeeHasNoTime(@TempDir Path dir) throws Exception {
        String times = "aside div:last-child tbody";
        try (PinfoldServer own = startWith(dir, "");
                PinfoldClient user = PinfoldClient.connect(own.connectString())) {
            Lease first = lock(user, "/passed", "first").acquire();
            var second = lock(user, "/passed", "second").acquireAsync();
            LoginTest.eventually(() -> user.children("/passed").size() == 2);
            first.close();
            Lease held = second.join();

            open(own, "locks?path=/passed"); // the console knows as little as after a restart
            awaitText(times, "unknownsecond");
            var _ = lock(user, "/passed", "third").acquireAsync();
            awaitText("aside", "third");
            held.close();
            awaitText(times, "third");
            assertTrue(text(times).matches("\\d\\d.*third.*unknownsecond.*"), text(times));
        }
    }

    @Test
    void pathWithATrailingSlashIsNoOutage() {
        open("changes");
        enter(BOX, "/slashed/");
        create("/slashed/key", "");
        awaitText("tbody", "/slashed/key");
        assertNoError();

        enter(BOX, "/slashed/../x");
        awaitText(".notice", "A part of this page cannot be shown");
    }

    @Test
    void znodeThatIsNotAQueueIsNotCalledEmpty() {
        create("/plain", "");
        open("queues?path=/plain");

        awaitText("aside", "This znode is not a work queue");
        assertFalse(text("aside").contains("empty"));
    }

    @Test
    void itemsAndDeadLettersShowTheirKeysOnlyAfterALogin() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/hooks", Codec.TEXT)) {
            queue.put("refused", PutOptions.DEFAULT.withKey("<b>customer-4711"));
            queue.take().reject("gone");
            queue.put("waiting", PutOptions.DEFAULT.withKey("customer-4712"));
            open("queues?path=/hooks");

            awaitText("aside", "key <b>customer-4711");
            awaitText("aside .items", "key customer-4712");
            String anonymous = new Person(new RawHttp(server.adminAddress()))
                    .get("items?path=/hooks")
                    .body();
            assertTrue(anonymous.contains("\"deadTotal\":1"), anonymous);
            assertFalse(anonymous.contains("customer"), anonymous);
        }
    }

    @Test
    void adviceHasThePathAsOneWord() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/ada's mail", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("refused");
            open("queues?path=/ada%27s+mail");

            awaitText("aside", "pinfold queue list '/ada'\\''s mail' --dead");
        }
    }
}
