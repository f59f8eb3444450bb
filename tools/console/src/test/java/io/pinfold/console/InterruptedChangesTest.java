package io.pinfold.console;

import static io.pinfold.testlog.TestThreads.NEW_THREAD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.Ensemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the console changes, and what it says, while its member does not hear the others. */
@Timeout(120)
@Tag("slow")
class InterruptedChangesTest {
    private static final Duration SOON = Duration.ofSeconds(60);

    private static Ensemble ensemble;
    private static int cut;
    private static Person eve;
    private static PinfoldClient others;

    @BeforeAll
    static void start() throws Exception {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ensemble = Ensemble.builder(3)
                .config(config -> config.withAdminAddress(anyPort).withConsole(ConsoleMode.WRITE))
                .start();
        int leader = ensemble.awaitLeader(SOON);
        cut = leader % 3 + 1;
        assertTrue(ensemble.server(cut).awaitServing(SOON));
        others = PinfoldClient.connect(ensemble.connectString(leader));
        eve = new Person(new RawHttp(ensemble.server(cut).adminAddress())).login("eve");
    }

    @AfterAll
    static void stop() {
        others.close();
        ensemble.close();
    }

    @AfterEach
    void heal() throws InterruptedException {
        ensemble.heal(cut);
        assertTrue(ensemble.server(cut).awaitServing(SOON));
    }

    @Test
    void sessionThatGoesOnIsNotReportedAsEnded() throws IOException {
        String id = Json.hex(others.session().id());
        shown("session?id=" + id);
        try (AuditLines audit = new AuditLines()) {
            ensemble.isolate(cut);

            assertEquals(400, eve.post("end-session", "id=" + id).status());
            List<String> lines = audit.with("operation=console-end-session\tsession=" + id);
            assertEquals(1, lines.size());
            assertTrue(lines.get(0).endsWith("result=failure"), lines::toString);
        }
    }

    @Test
    void answersAndOpenPagesSayThatTheyMayBeOutOfDate() throws IOException {
        String notice = "\"outdated\":\"this member has no leader";
        try (OpenPage page = eve.openQueries("locks")) {
            LoginTest.eventually(() -> page.shows("\"total\":"));
            assertFalse(page.shows(notice), page::toString);

            ensemble.isolate(cut);

            LoginTest.eventually(() -> page.shows(notice));
            assertTrue(eve.get("locks").body().contains(notice));
        }
    }

    @Test
    void sessionHasEndedWhenTheConsoleSaysSo() throws IOException {
        try (PinfoldClient another = PinfoldClient.connect(ensemble.connectString())) {
            another.sync("/"); // its session has begun
            String id = Json.hex(another.session().id());
            shown("session?id=" + id);

            assertEquals(200, eve.post("end-session", "id=" + id).status());
            assertEquals(400, eve.get("session?id=" + id).status());
        }
    }

    @Test
    void valueThatWasNotShownIsNotOverwritten() throws Exception {
        others.create("/overwritten", "old".getBytes(UTF_8));
        String form =
                "path=/overwritten&version=0&value=mine&mzxid=" + field("mzxid", shown("znode?path=/overwritten"));

        assertEquals(400, changedMeanwhile("/overwritten", "set", form).status());
        assertEquals("new", new String(others.get("/overwritten").data(), UTF_8));
    }

    @Test
    void znodeThatWasNotShownIsNotDeleted() throws Exception {
        others.create("/deleted", "old".getBytes(UTF_8));
        String form = "path=/deleted&state=" + field("state", shown("export?path=/deleted"));

        assertEquals(400, changedMeanwhile("/deleted", "delete", form).status());
        assertEquals("new", new String(others.get("/deleted").data(), UTF_8));
    }

    /** {@return the answer to a change for which the member finds a leader only after another client made the znode anew} */
    private static RawHttp.Answer changedMeanwhile(String path, String change, String form) throws Exception {
        ensemble.isolate(cut);
        others.delete(path);
        others.create(path, "new".getBytes(UTF_8));
        CompletableFuture<RawHttp.Answer> answer = CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return eve.post(change, form);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                NEW_THREAD);
        await().atMost(SOON).until(() -> !ensemble.server(cut).isServing());
        ensemble.heal(cut);
        return answer.get();
    }

    private static String shown(String view) {
        return await().atMost(SOON)
                .until(() -> eve.get(view), answer -> answer.status() == 200)
                .body();
    }

    private static String field(String name, String json) {
        return json.replaceFirst(".*\"" + name + "\":\"", "").replaceFirst("\".*", "");
    }
}
