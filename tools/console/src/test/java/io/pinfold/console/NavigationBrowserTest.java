package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links, buttons and searches lead where an operator expects. */
class NavigationBrowserTest extends BrowserScene {
    private static final String BOX = "section input";

    /** The larger directory is listed in the order of creation. */
    @ParameterizedTest
    @ValueSource(ints = {1_000, 11_000})
    void treeScrollsToALinkedZnode(int children) {
        String directory = "/wide-" + children;
        create(directory, "");
        for (int from = 0; from < children; from += 1_000) {
            client.multi(IntStream.range(from, from + 1_000)
                    .mapToObj(i -> Op.create(directory + "/n" + i, new byte[0], CreateMode.PERSISTENT))
                    .toList());
        }

        open("tree?path=" + directory + "&node=" + directory + "/n777");

        browser.await("""
                (row => row?.textContent.startsWith('n777') === true && row.getBoundingClientRect().top > 100
                  && row.getBoundingClientRect().bottom < innerHeight)(document.querySelector('tr[aria-selected=true]'))""");
    }

    @Test
    void closeKeepsThePresentFilter() {
        for (String page : List.of("locks?path=/a", "queues?path=/a", "sessions?id=0x1", "tree?node=/a")) {
            open("jobs");
            browser.evaluate("location.hash = '#/" + page + "&filter=old'");
            awaitText("aside .head", "Close");
            enter(BOX, "new");

            browser.evaluate("document.querySelector('aside .head > a').click()");

            browser.await("document.querySelector('aside .head > a') === null");
            assertEquals("new", browser.evaluate("document.querySelector('" + BOX + "').value"), page);
        }
    }

    @Test
    void doubleClickOpensOneDialog() {
        create("/clicked", "");
        open("tree?node=/clicked");
        browser.evaluate(
                "(() => { const made = URL.createObjectURL; copies = 0; URL.createObjectURL = blob => (copies++, made(blob)); })()");

        browser.await(button("Delete…") + " !== undefined");
        browser.evaluate("[1, 2].forEach(() => " + button("Delete…") + ".click())");

        browser.await("copies === 2");
        assertEquals("1", browser.evaluate("document.querySelectorAll('dialog').length"));
    }

    private String actions() {
        return browser.evaluate("[...document.querySelectorAll('aside button')].filter(each => each.checkVisibility())"
                + ".map(each => each.textContent).filter(title => /Edit|Delete|End/.test(title)).join()");
    }

    @Test
    void actionsThatCannotWorkAreNotOffered() {
        open("tree?path=/zookeeper");
        awaitText("aside", "mzxid");
        assertEquals("Edit", actions());
        browser.evaluate("location.hash = '#/tree?path=/zookeeper/config'");
        awaitText("aside h1", "/zookeeper/config");
        awaitText("aside", "mzxid");
        assertEquals("", actions());
        browser.evaluate("location.hash = '#/sessions?id=0x1'");
        awaitText("aside", "there is no such session");
        assertEquals("", actions());
    }

    @Test
    void searchesIgnoreSpacesAroundTheText() throws Exception {
        try (PinfoldClient named = PinfoldClient.connect(server.connectString())) {
            lock(named, "/spaced", "worker-9").acquire();
            for (String page : List.of("locks?filter=spaced+", "sessions?filter=+worker-9+", "tree?find=spaced+")) {
                open(page);
                awaitText("section", page.startsWith("sessions") ? "worker-9" : "/spaced");
            }
        }
    }

    @Test
    void shortenedNamesKeepWhatTellsTwoPodsApart() throws Exception {
        String group = "customer-notification-dispatcher-production-eu-7d9f8b6c5d";
        lock(client, "/pods/a", group + "-x2k4p/2718281").acquire();
        lock(client, "/pods/b", group + "-12.dispatcher.production.svc.cluster.local/1")
                .acquire();
        open("locks?filter=/pods/");

        browser.await("document.querySelectorAll('tbody .cut').length === 2");
        assertEquals(
                "-x2k4p,-12,/1",
                browser.evaluate(
                        "[...document.querySelectorAll('tbody .cut .ends > :not(.front)')].map(each => each.textContent).join()"));
    }
}
