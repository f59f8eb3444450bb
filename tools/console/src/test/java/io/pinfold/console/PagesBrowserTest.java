package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each page says if something is missing: the line at the top, and words of the page. T is a time of the day. */
@Tag("long")
@Timeout(300)
class PagesBrowserTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private static Browser browser;
    private static PinfoldServer empty;
    private static PinfoldServer hidden;
    private static PinfoldClient ada;
    private static Lease secret;
    private static Ensemble oneDead;
    private static Ensemble twoDead;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.program().isPresent(), "there is no Chromium here: install the package chromium");
        browser = Browser.open();
        browser.resize(1200, 900, false);
        empty = LoginTest.start(LoginTest.config());
        hidden = LoginTest.start(LoginTest.config());
        ada = PinfoldClient.builder(hidden.connectString())
                .acl(path -> Acl.CREATOR_ALL)
                .build();
        ada.addAuth("digest", "ada:secret".getBytes(StandardCharsets.UTF_8));
        secret = DistributedLock.builder(ada, "/secret-lock")
                .acl(Acl.CREATOR_ALL)
                .build()
                .acquire();
        try (WorkQueue<String> queue = WorkQueue.at(ada, "/secret-queue", Codec.TEXT)) {
            queue.put("item");
        }
        oneDead = ensemble(1);
        twoDead = ensemble(2);
    }

    /** {@return members of which the first asked one lives} */
    private static Ensemble ensemble(int dead) throws Exception {
        Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(ANY_PORT).withConsole(ConsoleMode.READ))
                .start();
        ensemble.awaitLeader(Duration.ofSeconds(60));
        try (PinfoldClient client = PinfoldClient.connect(ensemble.connectString())) {
            client.create("/known", new byte[0], CreateOptions.PERSISTENT);
            client.sync("/");
        }
        for (int member = 3; member > 3 - dead; member--) {
            ensemble.kill(member);
        }
        return ensemble;
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
            secret.close();
            ada.close();
            hidden.close();
            empty.close();
            oneDead.close();
            twoDead.close();
        }
    }

    private static int port(String missing) {
        PinfoldServer asked = switch (missing) {
            case "everything" -> empty;
            case "permission" -> hidden;
            case "a member" -> oneDead.server(1);
            default -> twoDead.server(1);
        };
        return asked.adminAddress().getPort();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "everything | locks    | \"\" | No lock, semaphore or election is in use.",
                "everything | queues   | \"\" | There are no work queues.",
                "everything | tree     | \"\" | 1 child",
                "everything | sessions | \"\" | 0 sessions",
                "everything | changes  | \"\" | Nothing has changed here since then.",
                "everything | ensemble | \"\" | 1 of 1 member up",
                "permission | locks    | Not everything is shown: you may not read 1 more. | 0 locks",
                "permission | queues   | Not everything is shown: you may not read 1 more. | 0 queues",
                "permission | tree     | \"\" | not readable",
                "permission | sessions | \"\" | 1 session",
                "permission | ensemble | \"\" | 1 of 1 member up",
                "a member   | locks    | \"\" | No lock, semaphore or election is in use.",
                "a member   | queues   | \"\" | There are no work queues.",
                "a member   | tree     | \"\" | known",
                "a member   | sessions | \"\" | session",
                "a member   | changes  | \"\" | Nothing has changed here since then.",
                "a member   | ensemble | \"\" | 2 of 3 members up",
                "the quorum | locks    | Member 1 has no leader. This page shows what was known at T. | \"\"",
                "the quorum | queues   | Member 1 has no leader. This page shows what was known at T. | \"\"",
                "the quorum | tree     | Member 1 has no leader. This page shows what was known at T. | known",
                "the quorum | sessions | Member 1 has no leader. This page shows what was known at T. | session",
                "the quorum | changes  | Member 1 has no leader. This page shows what was known at T. | \"\"",
                "the quorum | ensemble | Member 1 has no leader. This page shows what was known at T. | 1 of 3 members up"
            })
    void pageSaysWhatIsMissing(String missing, String page, String notice, String words) {
        browser.visit("http://localhost:" + port(missing) + "/console/?" + page + "#/" + page);

        browser.await("document.querySelector('main')?.textContent.includes('" + words + "') && "
                + "document.querySelector('.about.live') " + (notice.startsWith("Member") ? "===" : "!==") + " null && "
                + "document.querySelector('.notice').textContent.replace(/\\d\\d:\\d\\d:\\d\\d/, 'T') === '" + notice
                + "'");
        assertTrue(browser.evaluate("document.title").endsWith(" · Pinfold"));
    }

    @Test
    void nobodyIsUpToDateWhileTheLeaderDoesNotSayWhereItIs() throws Exception {
        try (Ensemble silent = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(ANY_PORT)
                        .withConsole(ConsoleMode.READ)
                        .withFourLetterWords(Set.of("ruok")))
                .start()) {
            int follower = silent.awaitLeader(Duration.ofSeconds(60)) % 3 + 1;
            int port = silent.server(follower).adminAddress().getPort();

            browser.visit("http://localhost:" + port + "/console/#/ensemble");

            browser.await("[...document.querySelectorAll('tbody tr')]"
                    + ".filter(row => row.cells[3].textContent === 'unknown').length === 3");
        }
    }

    @Test
    void pageOfTheEnsembleNamesTheMemberWithoutDiskSpace() {
        browser.visit("http://localhost:" + port("everything") + "/console/#/ensemble");
        browser.await("document.querySelector('nav a') !== null");

        String text = browser.evaluate("import('./ensemble.js').then(({ default: page }) => {"
                + " const section = document.createElement('section');"
                + " page.open(section).update(null, { znodes: 1, sessions: 1, leaders: [], members: ["
                + " { id: 1, isUp: true, role: 'leader', space: '' },"
                + " { id: 2, isUp: true, role: 'follower', space: 'has only 5 MB' }] });"
                + " return [...section.querySelectorAll('.alarm')].map(alarm => alarm.textContent).join('; '); })");

        assertEquals("Member 2 has only 5 MB", text);
    }

    @Test
    void hiddenChangeIsNotNone() {
        browser.visit("http://localhost:" + port("permission") + "/console/#/changes");
        browser.await("document.querySelector('main')?.textContent.includes('Nothing has changed here since then.')");

        ada.set("/secret-lock", new byte[0]);

        browser.await("document.querySelector('main').textContent.includes('You may read nothing that changed')");
    }
}
