package io.pinfold.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

/** Typed text and the copy of a deletion stay, and nothing that is out of date stays with them. */
class UnsavedTextBrowserTest extends BrowserScene {
    private void logOutElsewhere() {
        browser.evaluate("fetch('api/logout', { method: 'POST', headers: { 'X-Pinfold-Console': '1' } })");
        awaitText(".about", "you logged out");
    }

    private void delete(String path) {
        click("Delete…");
        awaitText("dialog", path);
        enter("dialog input", path);
        click("Delete");
    }

    @Test
    void znodeThatWasDeletedDuringTheEditIsGone() {
        edit("/vanishing", "mine");
        client.delete("/vanishing");

        click("Save");
        browser.await("!document.querySelector('[inert]')");
        awaitText("aside .alarm", "The znode is gone");
        assertEquals("mine", typed());
        click("Cancel");

        awaitText("aside .alarm", "The znode is gone");
        assertEquals(
                "0",
                browser.evaluate("document.querySelectorAll('aside pre, aside dd, aside button:not(.copy)').length"));
        create("/vanishing", "back");
        awaitText("aside pre", "back");
        click("Edit");
    }

    @Test
    void conflictShowsTheOtherValueBesideTheTypedText() {
        edit("/contested", "mine");

        for (String theirs : new String[] {"<b>theirs</b>", "theirs again"}) {
            client.set("/contested", theirs.getBytes(UTF_8));
            awaitText("aside pre", theirs);
        }

        assertEquals("mine", typed());
    }

    @Test
    void logoutAfterADeletionLeavesOnlyTheCopy() {
        create("/vault", "password");
        create("/vault/old", "");
        open("tree?path=/vault/old");
        delete("/vault/old");
        awaitText("aside pre", "password");

        logOutElsewhere();

        assertFalse(text("main").contains("password"));
        awaitText("aside", "Log in to see values");
        awaitText("aside a[download]", "Download the copy");
        assertEquals("undefined", browser.evaluate(button("Delete…")));
    }

    @Test
    void logoutDuringAnEditLeavesOnlyTheTypedText() {
        edit("/secret", "mine");
        client.set("/secret", "password".getBytes(UTF_8));
        awaitText("aside .alarm", "The value was changed");

        logOutElsewhere();

        assertFalse(text("main").contains("password"));
        assertEquals("mine", typed());
        click("Cancel");
        awaitText("aside", "Log in to see values");
    }

    @Test
    void lateAnswerToADeletionLeavesAnotherEditAlone() {
        create("/deleted-slowly", "");
        create("/edited-meanwhile", "old");
        open("tree?node=/deleted-slowly");
        browser.evaluate(
                "(() => { const send = fetch; fetch = (...request) => request[0] !== 'api/delete' ? send(...request)"
                        + " : send(...request).then(answer => new Promise(go => { answerNow = () => go(answer); })); })()");
        delete("/deleted-slowly");
        browser.await("'answerNow' in window");
        browser.evaluate("(document.querySelector('dialog').close(), location.hash = '#/tree?node=/edited-meanwhile')");
        awaitText("aside pre", "old");
        click("Edit");
        enter("textarea", "mine");

        browser.evaluate("answerNow()");

        awaitText("aside", "Deleted 1 znode at /deleted-slowly");
        awaitText("aside a[download]", "Download the copy");
        assertEquals("mine", typed());
    }

    @Test
    void stayingInAnEditAfterBackKeepsTheHistory() {
        create("/stayed", "old");
        open("jobs");
        browser.evaluate("location.hash = '#/tree?node=/stayed'");
        click("Edit");

        browser.evaluate("(asked = 0, confirm = () => !++asked, history.back())");
        browser.await("asked === 1 && location.hash.includes('/stayed')");
        assertEquals("old", typed());
        click("Cancel");
        browser.evaluate("history.back()");

        browser.await("location.hash === '#/jobs' && asked === 1");
    }
}
