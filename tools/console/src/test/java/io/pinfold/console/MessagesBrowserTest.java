package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.pinfold.Acl;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedSemaphore;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServicePolicy;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Messages name the real state of affairs, and leave when it ends. */
class MessagesBrowserTest extends BrowserScene {
    private void logOutElsewhere() {
        browser.evaluate("fetch('api/logout', { method: 'POST', headers: { 'X-Pinfold-Console': '1' } })");
        awaitText(".about", "you logged out");
    }

    @Test
    void serverThatRequiresALoginAsksForIt() throws Exception {
        try (PinfoldServer own = LoginTest.start(
                LoginTest.config().withPolicy(ServicePolicy.defaults().withRequiredSchemes(Set.of("digest"))))) {
            browser.visit("http://localhost:" + own.adminAddress().getPort() + "/console/#/locks");
            awaitText("dialog h1", "Log in");
            awaitText(".notice.calm", "This server requires a login.");
            assertEquals(
                    "false",
                    browser.evaluate("performance.getEntries().some(each => each.name.includes('api/events'))"));

            enter("dialog input", "ada");
            enter("dialog input[type=password]", "secret");
            browser.evaluate("document.querySelector('dialog form').requestSubmit()");
            awaitText(".about", "Log out ada");
            awaitText(".empty", "No lock");
            assertNoError();

            logOutElsewhere();
            awaitText(".notice.calm", "This server requires a login.");
        }
    }

    @Test
    void outcomeOfARetryLeavesWhenThereAreNewDeadLetters() throws Exception {
        try (WorkQueue<String> queue = WorkQueue.at(client, "/mail", Codec.TEXT)) {
            queue.put("letter");
            queue.take().reject("first reason");
            open("queues?path=/mail");
            click("Retry all dead letters");
            awaitText("aside", "1 dead letter was put back, and 0 remain.");

            queue.take().reject("second reason");

            awaitText("aside", "second reason");
            assertFalse(text("aside").contains("put back"), text("aside"));
            click("Retry the first one");
            awaitText("aside", "and 0 remain.");
        }
    }

    @Test
    void editorBlamesTheLoginThatEndedElsewhere() {
        try (PinfoldClient ada = PinfoldClient.connect(server.connectString())) {
            ada.addAuth("digest", "ada:secret".getBytes(UTF_8));
            ada.create("/private", "old".getBytes(UTF_8), CreateOptions.PERSISTENT.withAcl(Acl.CREATOR_ALL));
            open("tree?node=/private");
            click("Edit");
            enter("textarea", "mine");

            logOutElsewhere();

            awaitText("aside .alarm", "Log in again to see this znode. Your text is not saved yet.");
            click("Log in");
            enter("dialog input", "ada");
            enter("dialog input[type=password]", "secret");
            browser.evaluate("document.querySelector('dialog form').requestSubmit()");
            awaitText("aside", "mzxid");
            click("Save");
            awaitText("aside pre", "mine");
        }
    }

    private void removeZnodeOf(String lock) {
        LoginTest.eventually(
                () -> client.exists(lock).map(stat -> stat.numChildren() == 0).orElse(true));
        client.async().deleteGuaranteed(lock).join(); // unless the server is faster
        awaitText("aside", "normal for a free lock");
        awaitNoText("section", lock);
    }

    @Test
    void freeLockKeepsItsFormerHolders() throws Exception {
        open("locks?path=/freed");
        for (String holder : List.of("first-holder", "second-holder")) {
            try (Lease _ = lock(client, "/freed", holder).acquire()) {
                awaitText("aside > div:last-child", holder);
            }
            removeZnodeOf("/freed");
        }

        awaitText("aside > div:last-child:not([hidden])", "first-holder");
        awaitText("aside > div:last-child:not([hidden])", "second-holder");
        assertNoError();
    }

    @Test
    void formerHoldersFollowTheAclAboveTheirLock() throws Exception {
        create("/closed", "");
        open("locks?path=/closed/lock");
        try (Lease _ = lock(client, "/closed/lock", "confidential").acquire()) {
            awaitText("aside > div:last-child", "confidential");
        }
        removeZnodeOf("/closed/lock");

        client.setAcl("/closed", List.of(new Acl(Acl.ALL, "digest", "bob:hash")));

        browser.await(
                "fetch('api/why?path=/closed/lock').then(answer => answer.text()).then(text => !text.includes('confidential'))");
        awaitNoText("aside", "confidential");
    }

    @Test
    void semaphoreShowsItsOwnersAndItsSize() throws Exception {
        DistributedSemaphore pool = DistributedSemaphore.builder(client, "/pool")
                .permits(5)
                .owner("importer")
                .build();
        open("locks?filter=/pool");
        pool.acquire();
        pool.acquire();
        awaitText("tbody td:nth-child(3)", "importer, 2 of 5 permits");

        DistributedSemaphore.builder(client, "/pool")
                .permits(5)
                .owner("exporter")
                .build()
                .acquire();

        awaitText("tbody td:nth-child(3)", "importer and 1 other, 3 of 5 permits");
    }
}
