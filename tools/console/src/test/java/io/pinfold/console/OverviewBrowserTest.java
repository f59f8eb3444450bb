package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.history.Event;
import io.pinfold.console.history.History;
import io.pinfold.console.history.Measure;
import io.pinfold.console.history.Point;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The overview, the changes and the marks of sessions in a real browser, with few and many entries, and on small screens. */
@Tag("long")
@Timeout(300)
class OverviewBrowserTest {
    private static final String LONG_PATH =
            "/the-nightly-settlement-of-all-invoices-" + "of-all-regions-".repeat(8) + "final";
    private static final String LONG_OWNER =
            "4711@invoice-worker-7d9f8c6b5-x2x9k.billing.svc.cluster.local/pool-3-thread-12";

    /** The words that are on two lines, except for the names in the tables of a panel, and the page if it is wider than the window. */
    private static final String BROKEN = """
            (() => {
              const broken = document.documentElement.scrollWidth > innerWidth ? ['the page'] : [];
              const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
              while (texts.nextNode()) {
                if (texts.currentNode.parentElement.closest('aside td:not(.mono) .name')) continue;
                for (const word of texts.currentNode.data.matchAll(/\\S+/g)) {
                  const range = new Range();
                  range.setStart(texts.currentNode, word.index);
                  range.setEnd(texts.currentNode, word.index + word[0].length);
                  if (new Set([...range.getClientRects()].map(box => box.top)).size > 1) broken.push(word[0]);
                }
              }
              return broken.join(', ');
            })()""";

    private static Browser browser;

    @TempDir
    private Path dir;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.program().isPresent(), "there is no Chromium here: install the package chromium");
        browser = Browser.open();
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    private static void visit(PinfoldServer server, String page) {
        browser.visit("http://localhost:" + server.adminAddress().getPort() + "/console/" + page);
    }

    private static void awaitText(String selector, String text) {
        browser.await("document.querySelector('" + selector + "')?.textContent.includes('" + text + "') === true");
    }

    private static int count(String selector) {
        return Integer.parseInt(browser.evaluate("document.querySelectorAll('" + selector + "').length"));
    }

    /** Writes failures of leaders, and readings that end ten minutes ago. */
    private void writeHistory(int entries) {
        History history = new History(dir, Runnable::run);
        long end = System.currentTimeMillis() - 600_000;
        for (int i = entries; i > 0; i--) {
            history.add(end - i * 5_000L, new Point().add(Measure.SESSIONS, 777));
            history.add(new Event(end - i * 5_000L, Event.Kind.FAILURE, 2, i, 100, "member 3 was silent"));
        }
        history.save().join();
    }

    /** An entry is a point and an event of the history, and a waiter of one lock. */
    @ParameterizedTest
    @ValueSource(ints = {0, 10, 100_000})
    void pagesShowAnyNumberOfEntries(int entries) throws Exception {
        writeHistory(entries);
        browser.resize(1400, 900, false);
        try (PinfoldServer server = LoginTest.start(LoginTest.config().withDataDir(dir));
                PinfoldClient holder = PinfoldClient.connect(server.connectString());
                PinfoldClient waiter = PinfoldClient.connect(server.connectString())) {
            visit(server, "");
            awaitText(".health h1", "Healthy The server is up, and there are no alarms.");
            awaitText(".events", "Member 1 leads");
            awaitText(".chart.short[data-row=sessions] .peak", entries == 0 ? "peak 2" : "peak 777");
            String stretches =
                    "document.querySelector('.chart.short[data-row=sessions] .line').getAttribute('d').split('M').length - 1";
            browser.await(stretches + " === " + (entries == 0 ? 1 : 2)); // with a gap while the server did not run
            awaitText(".spans.short a", entries == 0 ? "Last 5 min" : entries == 10 ? "Last 15 min" : "Last hour");
            for (String measure : List.of("heap", "data", "disk")) {
                browser.await(
                        "/^\\d/.test(document.querySelector('[data-measure=" + measure + "] .value').textContent)");
            }
            assertEquals(Math.min(entries, 99), count(".events .mark.critical"));

            holder.create("/wanted", new byte[0]);
            String place = holder.create("/wanted/lock-", "ann".getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL)
                    .path();
            for (int from = 0; from < entries; from += 1_000) {
                waiter.multi(IntStream.range(from, Math.min(entries, from + 1_000))
                        .mapToObj(
                                i -> Op.create("/wanted/lock-", "bob".getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL))
                        .toList());
            }
            String number = String.format(Locale.ROOT, "%,d", entries);
            browser.await("document.querySelector('[data-measure=waiters] .value').textContent === '" + number + "'");
            assertTrue(count("*") < 3_000, () -> count("*") + " elements");

            visit(server, "#/sessions");
            browser.await("document.querySelector('.sum')?.textContent === '2 sessions'");
            if (entries == 0) {
                assertEquals(0, count(".badge"));
            } else {
                awaitText("tbody tr", "ann" + number + " waiters /wanted");
            }

            visit(server, "#/changes");
            holder.delete(place);
            awaitText("tbody tr", entries == 0 ? "ann released /wanted" : "bob got /wanted (token ");
            assertTrue(count("tbody tr") <= 200, () -> count("tbody tr") + " rows");
            assertEquals("false", browser.evaluate("document.querySelector('.znode').checkVisibility()"));
            browser.evaluate("document.querySelector('summary').click()");
            browser.await("document.querySelector('.znode').checkVisibility()");
            awaitText(".znode", "deleted" + place);
        }
    }

    @Test
    void alarmHasItsTimeCauseNextStepAndALink() throws Exception {
        browser.resize(1400, 900, false);
        try (PinfoldServer server = LoginTest.start(LoginTest.config());
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            for (int i = 1; i <= 7; i++) {
                giveUpAnItem(client, "/mail-" + i);
            }
            visit(server, "");

            awaitText(".health h1", ", and 5 other conditions."); // four paths, and one line for the rest
            assertTrue(browser.evaluate("document.querySelector('.health h1').textContent")
                    .matches("Degraded since [\\d:]+ Dead letters .*"));
            assertEquals(5, count(".card > .alarms li"));
            assertTrue(browser.evaluate("document.querySelector('.subject').closest('li').textContent")
                    .matches("Dead letterssince [\\d:]+/mail-\\d.+Next step .+"));
            assertEquals(
                    browser.evaluate("document.querySelector('.subject a').href"),
                    browser.evaluate("document.querySelector('.health h1 a').href"));
            awaitText(".events", "Alarm raised: dead-letters");
            browser.evaluate("document.querySelector('.subject a').click()");
            awaitText("tbody .badge", "dead letters");
            awaitText("aside", "Dead letters");
            awaitText("aside", "put them back");
        }
    }

    private static void giveUpAnItem(PinfoldClient client, String path) throws InterruptedException {
        try (WorkQueue<String> queue = WorkQueue.at(client, path, Codec.TEXT)) {
            queue.put("item");
            queue.take().reject("no address");
        }
    }

    @Test
    void nothingBreaksInsideWordsAndLongNamesAreCutAndCanBeCopied() throws Exception {
        writeHistory(10);
        try (PinfoldServer server = LoginTest.start(LoginTest.config().withDataDir(dir));
                PinfoldClient client = PinfoldClient.connect(server.connectString())) {
            visit(server, "#/changes");
            awaitText("main", "Nothing has changed");
            giveUpAnItem(client, LONG_PATH + "-queue");
            client.create(LONG_PATH, new byte[0]);
            for (int i = 0; i < 2; i++) {
                client.create(LONG_PATH + "/lock-", LONG_OWNER.getBytes(UTF_8), CreateMode.EPHEMERAL_SEQUENTIAL);
            }
            for (List<String> page : List.of(
                    List.of("changes", "main", "waits for"),
                    List.of("overview", "main", "Next step"),
                    List.of("queues?path=" + LONG_PATH + "-queue", "aside tbody", ""),
                    List.of("sessions?id=" + Json.hex(client.session().id()), "aside", "holds"),
                    List.of("ensemble", "main", "Failure"),
                    List.of("tree?path=" + LONG_PATH, "main", "lock-0"),
                    List.of("locks?path=" + LONG_PATH, "aside", LONG_OWNER))) {
                visit(server, "#/" + page.get(0));
                awaitText(page.get(1), page.get(2));
                for (int width : new int[] {1400, 800, 390}) {
                    browser.resize(width, 800, false);
                    browser.evaluate("document.querySelectorAll('details').forEach(each => { each.open = true; })");
                    browser.await("[...document.querySelectorAll('.front')].every(front =>"
                            + " front.scrollWidth <= front.clientWidth || front.closest('.name').matches('.cut'))");
                    assertEquals("", browser.evaluate(BROKEN), page.get(0) + " at " + width);
                }
            }

            browser.await("document.querySelector('aside h1 .copy').checkVisibility()");
            assertEquals("ns-final", browser.evaluate("document.querySelector('aside h1 .front + span').textContent"));
            assertEquals(
                    LONG_PATH,
                    browser.evaluate("new Promise(done => { navigator.clipboard.writeText = async text => done(text);"
                            + " document.querySelector('aside h1 .copy').click(); })"));
        }
    }
}
