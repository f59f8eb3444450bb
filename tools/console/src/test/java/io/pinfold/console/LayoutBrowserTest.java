package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.CreateMode;
import io.pinfold.Op;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Windows of any size show all rows and whole names, and Back returns to the same place. */
class LayoutBrowserTest extends BrowserScene {
    private static final String SCROLL = "document.querySelector('.scroll')";

    private void createChildren(String directory, int count) {
        create(directory, "");
        client.multi(IntStream.range(0, count)
                .mapToObj(i -> Op.create("%s/n%03d".formatted(directory, i), new byte[0], CreateMode.PERSISTENT))
                .toList());
    }

    private void awaitInSight(String child) {
        browser.await("""
                [...document.querySelectorAll('.scroll tbody tr')].some(row => row.textContent.startsWith('%s')
                  && row.getBoundingClientRect().top >= %s.getBoundingClientRect().top
                  && row.getBoundingClientRect().bottom <= %s.getBoundingClientRect().bottom + 1)""".formatted(child, SCROLL, SCROLL));
    }

    @ParameterizedTest
    @CsvSource({"1800, 70", "4000, 300"})
    void tallWindowShowsTheLastChild(int height, int children) {
        createChildren("/tall-" + height, children);
        browser.resize(1200, height, false);
        open("tree?path=/tall-" + height);
        awaitInSight("n000");

        browser.evaluate(SCROLL + ".scrollTop = 1e6");

        awaitInSight("n%03d".formatted(children - 1));
    }

    @Test
    void enlargedWindowGetsMoreRows() {
        createChildren("/enlarged", 55);
        browser.resize(1200, 500, false);
        open("tree?path=/enlarged");
        awaitInSight("n000");

        browser.resize(1200, 1800, false);

        awaitInSight("n054");
    }

    @Test
    void panelOfALockShowsWholeNames() throws Exception {
        String owner = "order-service-7d9f8b6c5d-x2k4q/4711";
        lock(client, "/orders", owner).acquire();
        var _ = lock(client, "/orders", owner.replace("x2k4q", "m8w1z")).acquireAsync();
        browser.resize(1280, 800, false);
        open("locks?path=/orders");
        awaitText("aside > table", "m8w1z");

        assertEquals("", browser.evaluate("""
                [...document.querySelectorAll('aside td .front')].filter(front => {
                  const text = new Range();
                  text.selectNodeContents(front);
                  return text.getBoundingClientRect().width > front.getBoundingClientRect().width + 0.01;
                }).map(front => front.textContent).join()"""));
        assertEquals(
                "true",
                browser.evaluate("(aside => aside.scrollWidth <= aside.clientWidth)(document.querySelector('aside'))"));
    }

    @Test
    void backReturnsToThePositionInTheTree() {
        createChildren("/scrolled", 300);
        create("/scrolled/n200/inner", "");
        browser.resize(1200, 700, false);
        open("tree?path=/scrolled");
        awaitInSight("n000");
        browser.evaluate(SCROLL + ".scrollTop = 5600");
        awaitInSight("n200");
        go("tree?path=/scrolled/n200");
        awaitInSight("inner");

        browser.evaluate("history.back()");

        awaitInSight("n200");
        assertEquals("5600", browser.evaluate(SCROLL + ".scrollTop"));
    }

    @Test
    void backReturnsToThePositionInAList() throws Exception {
        for (int i = 0; i < 80; i++) {
            lock(client, "/many/lock-of-" + i, "owner").acquire();
        }
        browser.resize(1200, 700, false);
        open("locks?filter=/many");
        awaitText(".sum", "80 locks");
        browser.evaluate("scrollTo(0, 1200)");
        go("jobs");
        awaitText(".sum", "0 jobs");

        browser.evaluate("history.back()");

        awaitText(".sum", "80 locks");
        assertEquals("1200", browser.evaluate("scrollY"));
    }
}
