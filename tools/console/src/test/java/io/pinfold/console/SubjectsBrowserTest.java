package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServicePolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An action applies to what the operator saw, and loses nothing without a question. */
class SubjectsBrowserTest extends BrowserScene {
    private static final String ASKS_BEFORE_LEAVING = "!dispatchEvent(new Event('beforeunload', { cancelable: true }))";

    private static String pageOf(PinfoldClient owner) {
        owner.sync("/");
        return "sessions?id=" + Json.hex(owner.session().id());
    }

    private void askToEnd() {
        browser.await(button("End this session…") + "?.hidden === false");
        click("End this session…");
    }

    private void delete(String path) {
        awaitText("dialog", path);
        enter("dialog input", path);
        click("Delete");
        awaitText("aside", "Deleted ");
    }

    @Test
    void dialogNamesItsSessionAndBackClosesIt() throws Exception {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            lock(other, "/named", "billing-7").acquire();
            open(pageOf(client));
            go(pageOf(other));
            awaitText("section", "billing-7");
            awaitText("aside table", "holds");
            askToEnd();
            awaitText("dialog h1", "End the session " + Json.hex(other.session().id()) + " of billing-7?");
            awaitText("dialog", "It holds /named.");

            browser.evaluate("history.back()");

            awaitText("aside h1", Json.hex(client.session().id()));
            browser.await("document.querySelector('dialog') === null");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "semaphore"})
    void waiterThatHasBecomeTheHolderIsNotEnded(String kind) throws Exception {
        String path = "/handed-" + kind;
        boolean isLock = kind.equals("lock");
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            Lease first = isLock
                    ? lock(client, path, "first").acquire()
                    : semaphore(client, path).acquire();
            var second = isLock
                    ? lock(other, path, "second").acquireAsync()
                    : semaphore(other, path).acquireAsync();
            open(pageOf(other));
            awaitText("aside table", "waits");
            askToEnd();
            awaitText("dialog", "It waits for " + path + ".");

            first.close();
            Lease held = second.join();
            click("End the session");

            awaitText("dialog .alarm", "the session was not ended, because what it holds or waits for changed");
            other.sync("/");
            assertTrue(held.isHeld());
            click("Cancel");
            awaitNoText("aside table", "waits");
            askToEnd();
            click("End the session");
            awaitText("aside", "The session has ended.");
        }
    }

    private static DistributedSemaphore semaphore(PinfoldClient owner, String path) {
        return DistributedSemaphore.builder(owner, path).permits(1).build();
    }

    @Test
    void consumerThatHasMovedOnToItsNextItemCanBeEnded() throws Exception {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            WorkQueue<String> queue = WorkQueue.at(other, "/busy", Codec.TEXT);
            queue.putAll(List.of("first", "second"));
            var first = queue.take();
            open(pageOf(other));
            awaitText("aside table", "/busy");
            askToEnd();

            first.ack();
            assertEquals("second", queue.take().item());
            click("End the session");

            awaitText("aside", "The session has ended.");
        }
    }

    @Test
    void onlyCopyStaysOnEveryPageUntilItIsDownloaded(@TempDir Path downloads) {
        create("/shelf/doomed", "precious");
        create("/shelf/other", "neighbour");
        open("tree?path=/shelf&node=/shelf/doomed");
        click("Delete…");
        delete("/shelf/doomed");

        for (String page : List.of("tree?node=/shelf/other", "overview", "locks?path=/a", "locks", "tree")) {
            go(page);
            assertEquals("true", browser.evaluate("document.querySelector('a[download]').checkVisibility()"), page);
            assertEquals("true", browser.evaluate(ASKS_BEFORE_LEAVING), page);
        }

        browser.downloadTo(downloads);
        browser.evaluate("document.querySelector('a[download]').click()");
        browser.await("!(" + ASKS_BEFORE_LEAVING + ")");
        assertEquals("", RestoreRun.of(text(".outcome code"), downloads).error());
        assertEquals("precious", value("/shelf/doomed"));
    }

    @Test
    void eachCopyIsDismissedByItselfAndOutlivesALogout() {
        open("tree");
        for (String path : List.of("/one", "/two")) {
            create(path, "");
            go("tree?node=" + path);
            click("Delete…");
            delete(path);
            awaitText("aside", "Deleted 1 znode at " + path);
        }

        click("Log out ada");
        awaitText(".about", "Log in");
        click("Dismiss");

        assertFalse(text("aside").contains("Deleted 1 znode at /one"));
        awaitText("aside", "Deleted 1 znode at /two");
        assertEquals("true", browser.evaluate(ASKS_BEFORE_LEAVING));
    }

    /** The dialog names the weakest login with which the command succeeds. */
    @ParameterizedTest
    @CsvSource({
        "anyone, cdrwa, false, '',           '',           ''",
        "anyone, rd,    false, super:secret, ada:secret,   Only the super user can restore them",
        "ada,    cdrwa, false, ada:secret,   eve:secret,   Restoring them needs your login",
        "ada,    cdrwa, true,  ada:secret,   eve:secret,   Restoring them needs your login",
        "bob,    cdrwa, false, bob:secret,   ada:secret,   You cannot restore them"
    })
    void dialogSaysWhoCanRestore(
            String owner,
            String permissions,
            boolean isParent,
            String able,
            String unable,
            String advice,
            @TempDir Path dir)
            throws Exception {
        Path password = Files.writeString(Files.createTempFile(dir, "super", ""), "secret");
        try (PinfoldServer own = LoginTest.start(
                        LoginTest.config().withPolicy(ServicePolicy.defaults().withSuperPasswordFile(password)));
                PinfoldClient writer = PinfoldClient.connect(own.connectString())) {
            writer.addAuth("digest", (owner + ":secret").getBytes(UTF_8));
            writer.create("/app/mail/child", null, CreateOptions.PERSISTENT.withParents());
            Acl anyone = new Acl(Acl.READ | Acl.DELETE | (permissions.equals("rd") ? 0 : Acl.ADMIN), "world", "anyone");
            if (!owner.equals("anyone") || permissions.equals("rd")) {
                writer.setAcl(
                        isParent ? "/app" : "/app/mail",
                        owner.equals("anyone") ? List.of(anyone) : List.of(anyone, Acl.CREATOR_ALL.getFirst()));
            }
            open(own, "changes");
            browser.login();
            open(own, "tree?path=/app/mail");
            browser.downloadTo(dir);
            click("Delete…");
            click("Download them first");
            awaitText("dialog", advice);
            String command = text("dialog code");
            assertTrue(
                    command.endsWith(" --connect " + own.connectString() + (able.isEmpty() ? "" : " --auth-file FILE")),
                    command);
            delete("/app/mail");

            if (!unable.isEmpty()) {
                String error =
                        RestoreRun.of(command.replace("FILE", unable), dir).error();
                assertTrue(error.contains("log in with --auth-file FILE") && error.contains("super user"), error);
            }
            assertEquals("", RestoreRun.of(command.replace("FILE", able), dir).error());
            assertTrue(writer.exists("/app/mail/child").isPresent());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failedLogoutTakesTheValuesAwayAndIsRepeated(boolean isSilent) throws Exception {
        String path = "/vault-" + isSilent;
        create(path, "password");
        try (Relay relay = new Relay(server.adminAddress())) {
            open(relay.port(), "changes");
            browser.login();
            open(relay.port(), "tree?node=" + path);
            awaitText("aside pre", "password");
            if (isSilent) {
                relay.hold(true);
            } else {
                relay.refuse(true);
            }

            click("Log out ada");

            assertFalse(text("main").contains("password"));
            awaitText(".notice", "The logout failed");
            relay.hold(false);
            relay.refuse(false);
            awaitText("aside", "Log in to see values");
            awaitText(".about", "you logged out");
        }
    }
}
