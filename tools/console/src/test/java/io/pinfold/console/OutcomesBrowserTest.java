package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.tree.NodeKind;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real browser says before and after a change. */
class OutcomesBrowserTest extends BrowserScene {
    private static final CreateOptions CONTAINER = CreateOptions.of(CreateMode.CONTAINER);
    private static final CreateOptions SEQUENTIAL = CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL);
    private static final Acl BOB = new Acl(Acl.ALL, "digest", "bob:c2VjcmV0IG9mIGJvYiwgaGFzaGU=");

    /** Downloads the copy, and deletes the subtree of the open dialog. {@return what runs the dialog's command} */
    private Runnable downloadAndDelete(String path, Path downloads) {
        browser.downloadTo(downloads);
        click("Download them first");
        String command = text("dialog code");
        enter("dialog input", path);
        click("Delete");
        awaitText("aside", "Deleted ");
        return () -> assertEquals("", RestoreRun.of(command, downloads).error());
    }

    @Test
    void downloadedCopyRestoresValuesContainersCountersAndAcls(@TempDir Path downloads) throws Exception {
        List<Acl> acl = List.of(Acl.OPEN.get(0), BOB);
        client.create("/shops", null, CONTAINER);
        client.create("/shops/north west", "größe".getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(acl));
        String orders =
                client.create("/shops/north west/orders", null, CONTAINER).path();
        String first = client.create(orders + "/order-", new byte[] {0, -1}, SEQUENTIAL)
                .path();
        client.delete(client.create(orders + "/order-", null, SEQUENTIAL).path());
        open("tree?path=/shops/north+west");
        click("Delete…");
        awaitText("dialog", "Delete 3 znodes?");
        assertEquals("", text("dialog .alarm"));

        Runnable restore = downloadAndDelete("/shops/north west", downloads);
        assertTrue(client.exists("/shops/north west").isEmpty());
        try {
            client.delete("/shops");
        } catch (NoNodeException e) {
            // the server has already deleted the empty container
        }
        restore.run();

        assertEquals("größe", value("/shops/north west"));
        assertEquals(acl, client.getAcl("/shops/north west"));
        assertEquals(2, client.get(first).data().length);
        assertTrue(client.create(orders + "/order-", null, SEQUENTIAL).path().compareTo(orders + "/order-0000000002")
                >= 0);
        for (String container : List.of("/shops", orders)) {
            assertEquals(NodeKind.CONTAINER, kindOf(container));
        }
    }

    private NodeKind kindOf(String path) {
        return member.ask((view, nowNanos) -> view.znode(path).kind()).join();
    }

    @Test
    void dialogSaysWhichAclsItCannotCopyAndTheCopyOpensNothing(@TempDir Path downloads) throws Exception {
        Acl anyone = new Acl(Acl.ALL & ~Acl.ADMIN, "world", "anyone");
        client.create("/guarded", null, CreateOptions.PERSISTENT.withAcl(List.of(anyone, BOB)));
        open("tree?path=/guarded");
        click("Delete…");
        awaitText("dialog .alarm", "The ACL of 1 znode cannot be copied completely");

        Path file = downloads.resolve(text("dialog code").split(" ", -1)[2]);
        downloadAndDelete("/guarded", downloads).run();
        assertFalse(new String(Files.readAllBytes(file), UTF_8).contains(BOB.id()));

        assertEquals(List.of(anyone), client.getAcl("/guarded"));
    }

    @Test
    void secondCopyOfAPathHasItsOwnFile(@TempDir Path downloads) {
        String path = "/設定/東京";
        Runnable restore = () -> {};
        for (String version : List.of("older", "newer")) {
            create(path, version);
            open("tree?path=" + URLEncoder.encode(path, UTF_8));
            click("Delete…");
            restore = downloadAndDelete(path, downloads);
        }

        restore.run();

        assertEquals("newer", value(path));
    }

    @Test
    void refusedDeletionShowsTheNewStateWithANewCopy(@TempDir Path downloads) {
        create("/growing/first", "1");
        open("tree?path=/growing");
        click("Delete…");
        awaitText("dialog", "Delete 2 znodes?");
        create("/growing/second", "2");
        enter("dialog input", "/growing");
        click("Delete");

        awaitText("dialog", "nothing was deleted");
        awaitText("dialog", "Delete 3 znodes?");
        awaitText("dialog", "/growing/second");
        assertEquals("null", browser.evaluate("document.querySelector('a[download]')"), "the old copy is withdrawn");
        downloadAndDelete("/growing", downloads).run();

        assertEquals("2", value("/growing/second"));
    }

    @Test
    void deletingHeldLocksWarnsAsEndingASessionDoes() throws Exception {
        lock(client, "/held/lock", "billing").acquire();
        open("tree?path=/held");
        click("Delete…");

        awaitText("dialog .alarm", "at the same time as the next holder. Stop its process first.");
    }

    @Test
    void deletionLooksLikeSuccess() {
        create("/kept/doomed/child", "x");
        open("tree?path=/kept/doomed");
        click("Delete…");
        awaitText("dialog", "Delete 2 znodes?");
        enter("dialog input", "/kept/doomed");
        browser.evaluate("[1, 2].forEach(() => document.querySelector('dialog form').requestSubmit())");

        awaitText("aside", "Deleted 2 znodes at /kept/doomed.");
        awaitText(".sum", "no children");
        assertNoError();
    }

    @Test
    void endOfASessionLooksLikeSuccess() throws Exception {
        try (PinfoldClient other = PinfoldClient.connect(server.connectString())) {
            lock(other, "/abandoned", "stuck-process").acquire();
            open("sessions?id=" + Json.hex(other.session().id()));
            awaitText("section", "stuck-process");
            click("End this session…");
            click("End the session");

            awaitText("aside", "The session has ended.");
            awaitNoText("section", "stuck-process");
            assertNoError();
        }
    }

    @Test
    void doubleClickRetriesAllOnceAndLooksLikeSuccess() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/mail", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("refused");
            open("queues?path=/mail");
            awaitText("aside", "refused");
            browser.evaluate("(() => { const send = fetch; sent = 0;"
                    + " fetch = (...request) => (sent += request[0] === 'api/retry-all', send(...request)); })()");
            click("Retry all dead letters");
            browser.evaluate(button("Retry all dead letters") + ".click()");

            awaitText("aside", "1 dead letter was put back, and 0 remain.");
            awaitNoText("aside", "refused");
            awaitNoText("aside", "in the dead-letter queue");
            assertEquals("1", browser.evaluate("sent"));
            assertNoError();
        }
    }

    @Test
    void saveWhoseResponseIsLostIsShownAsSaved() {
        edit("/response-lost", "new");
        browser.evaluate("(() => { const send = fetch; fetch = (...request) => send(...request).then(answer =>"
                + " request[0] === 'api/set' ? Promise.reject(new TypeError('connection lost')) : answer); })()");
        click("Save");

        awaitText("aside pre", "new");
        assertNoError();
    }

    @Test
    void saveIsUnknownUntilItsValueArrives() {
        edit("/request-delayed", "new");
        browser.evaluate(
                "(() => { const send = fetch; fetch = (...request) => { if (request[0] !== 'api/set') return send(...request);"
                        + " sendNow = () => send(...request); return Promise.reject(new TypeError('connection lost')); }; })()");
        click("Save");
        awaitText("aside .alarm", "The outcome is unknown");

        browser.evaluate("sendNow()");
        awaitText("aside pre", "new");
        assertNoError();
    }

    @Test
    void editorRefusesMoreThanItCanShow() {
        edit("/limited", "é".repeat(1 << 15) + "x");
        click("Save");
        awaitText("aside .alarm", "at most 64 KiB");
        assertEquals("old", value("/limited"));

        enter("textarea", "é".repeat(1 << 15));
        click("Save");
        awaitText("aside pre", "éé");
    }

    @Test
    void authorOfAnEditIsTheUserWithoutALink() {
        edit("/authored", "new");
        click("Save");
        awaitText("aside pre", "new");
        browser.evaluate("location.hash = '#/changes?path=/authored'");

        awaitText("tbody tr", "ada changed /authored");
        assertEquals(
                "0", browser.evaluate("document.querySelectorAll('tbody tr:first-child a[href*=sessions]').length"));
    }
}
