package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.Acl;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the top of each page says when the page is not current or not complete. T is a time of the day. */
@Tag("long")
@Timeout(300)
class FrameBrowserTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final List<String> PAGES =
            List.of("overview", "locks", "ensemble", "tree", "sessions", "jobs", "queues", "changes");
    private static final String NOTICE =
            "document.querySelector('.notice')?.textContent.replace(/\\d\\d:\\d\\d:\\d\\d/g, 'T')";
    private static final String LIVE = "document.querySelector('.about.live') !== null";

    private static PinfoldServer server;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.program().isPresent(), "there is no Chromium here: install the package chromium");
        server = PinfoldServer.start(ServerConfig.standalone()
                .withClientPort(0)
                .withAdminAddress(ANY_PORT)
                .withConsole(ConsoleMode.READ));
        assertTrue(server.awaitServing(Duration.ofSeconds(60)));
        browser = Browser.open();
        browser.resize(1200, 900, false);
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
            server.close();
        }
    }

    private static String address(int port, String page) {
        return "http://localhost:" + port + "/console/?" + page + "#/" + page;
    }

    private static void awaitNotice(String text) {
        browser.await(NOTICE + " === '" + text + "'");
    }

    private static void awaitCurrentPage() {
        browser.await(LIVE + " && " + NOTICE + " === ''");
    }

    @Test
    void everyPageOfAMemberThatIsCutOffSaysSinceWhenItIsOld() throws Exception {
        try (Ensemble ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(ANY_PORT).withConsole(ConsoleMode.READ))
                .start()) {
            int cut = ensemble.awaitLeader(Duration.ofSeconds(60)) % 3 + 1;
            int port = ensemble.server(cut).adminAddress().getPort();
            browser.visit(address(port, "locks"));
            awaitCurrentPage();

            ensemble.isolate(cut);
            for (String page : PAGES) {
                awaitNotice("Member " + cut + " has no leader. This page shows what was known at T.");
                assertEquals("false", browser.evaluate(LIVE), page);
                browser.visit(address(port, page));
            }

            ensemble.heal(cut);
            awaitCurrentPage();
        }
    }

    @Test
    void pageOfAMemberThatHangsOrIsGoneSaysSo() throws Exception {
        try (Relay relay = new Relay(server.adminAddress())) {
            browser.visit(address(relay.port(), "locks"));
            awaitCurrentPage();

            relay.hold(true);
            awaitNotice("No sign of life from member 1. This page shows what was known at T.");
            assertEquals("false", browser.evaluate(LIVE));
            relay.hold(false);
            awaitCurrentPage();

            relay.refuse(true);
            awaitNotice("Not connected to member 1. This page shows what was known at T.");
            assertEquals("false", browser.evaluate(LIVE));
            relay.refuse(false);
            awaitCurrentPage();
        }
    }

    @Test
    void pageGoesOnWhenAProxyWasWithoutServer() throws Exception {
        try (Relay relay = new Relay(server.adminAddress())) {
            relay.answerWithoutServer(true);
            browser.visit(address(relay.port(), "locks"));
            browser.await(NOTICE + ".startsWith('No answers from this member')");
            relay.answerWithoutServer(false);
            awaitCurrentPage();

            relay.answerWithoutServer(true);
            browser.await(NOTICE + ".startsWith('No answers from member 1')");
            relay.answerWithoutServer(false);
            awaitCurrentPage();
        }
    }

    @Test
    void pageSaysThatLocksAreHidden() throws Exception {
        try (PinfoldClient ada = PinfoldClient.connect(server.connectString())) {
            ada.addAuth("digest", "ada:secret".getBytes(StandardCharsets.UTF_8));
            try (Lease lease = DistributedLock.builder(ada, "/payroll")
                    .acl(Acl.CREATOR_ALL)
                    .build()
                    .acquire()) {
                browser.visit(address(server.adminAddress().getPort(), "locks"));

                awaitNotice("Not everything is shown: you may not read 1 more.");
                assertEquals("true", browser.evaluate(LIVE));
                assertTrue(lease.isHeld());
            }
        }
    }

    /** At the time 20,000, with one fact changed. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "heardAt: 19000                      | true  | \"\"",
                "heardAt: 13000                      | false | No sign of life from member 2. This page shows what was known at T.",
                "lostAt: 15000                       | false | Not connected to member 2. This page shows what was known at T.",
                "lostAt: 15000, member: undefined    | false | Not connected to this member. This page shows what was known at T.",
                "lostAt: 15000, refusal: 'log in'    | false | No answers from member 2: log in. This page shows what was known at T.",
                "outdated: 'has no leader', knownAt: 15000 | false | Member 2 has no leader. This page shows what was known at T.",
                "outdated: 'has no leader', knownAt: 0 | false | Member 2 has no leader. This page shows what was known before it started.",
                "lateSince: 15000                    | false | A part of this page is waiting for an update, and shows what was known at T.",
                "parts: [{ awaitedSince: 15000 }]    | false | Waiting for an answer of member 2 since T.",
                "parts: [{}, { error: 'it is gone', at: 15000 }] | false | A part of this page cannot be shown since T: it is gone.",
                "parts: [{ partial: 'a' }, { partial: 'a' }, { partial: 'b' }] | true | Not everything is shown: a; b."
            })
    void noticeNamesWhatIsMissing(String fact, boolean isLive, String text) {
        browser.visit(address(server.adminAddress().getPort(), "locks"));
        browser.await("document.querySelector('nav a') !== null");

        assertEquals(
                isLive + " " + text,
                browser.evaluate("import('./frame.js').then(({ judge }) => { const { isLive = false, text } = judge({ "
                        + "member: 2, heardAt: 19000, parts: [{}], " + fact
                        + " }, 20000); return isLive + ' ' + "
                        + "text.replace(/(\\S+ )?\\d\\d:\\d\\d:\\d\\d/, 'T'); })"));
    }
}
