package io.pinfold.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the errors of a queue's items look in a real browser. */
@Tag("long")
@Timeout(300)
class QueueBrowserTest {
    private static final String ERROR =
            "POST https://hooks.customer.example/api/v2/orders/notifications?tenant=north-west"
                    + " failed with java.net.http.HttpConnectTimeoutException: <b>HTTP connect timed out</b>";

    /** For each visible error, whether it is complete, is plain text, and uses the width of the panel without overflowing. */
    private static final String ERRORS = """
            [...document.querySelectorAll('aside td.error')].filter(cell => cell.offsetHeight).map(cell =>
              cell.innerText.endsWith('%s') && !cell.querySelector('button, b') && cell.scrollWidth <= cell.clientWidth
                && cell.offsetWidth > 0.8 * cell.closest('aside').offsetWidth
                && cell.getBoundingClientRect().right <= innerWidth).join()
            """.formatted(ERROR);

    @Test
    void errorsAreWholeAndWideAndTheButtonNamesTheDeadLetters() throws Exception {
        assumeTrue(Browser.program().isPresent(), "there is no Chromium here: install the package chromium");
        try (PinfoldServer server = LoginTest.start(LoginTest.config());
                PinfoldClient client = PinfoldClient.connect(server.connectString());
                Browser browser = Browser.open()) {
            failItems(client);
            browser.visit("http://localhost:" + server.adminAddress().getPort() + "/console/#/queues?path=/hooks");
            browser.await("document.querySelector('.about.live') !== null");
            browser.login();
            browser.evaluate("location.reload()");
            browser.await("document.querySelector('aside')?.innerText.includes('Retry all dead letters')");

            for (int width : new int[] {1400, 1000, 390}) {
                browser.resize(width, 900, false);
                browser.await(
                        "innerWidth === " + width + " && document.querySelector('.items').innerText.includes('POST')");
                assertEquals("true,true", browser.evaluate(ERRORS), "at a width of " + width);
            }
        }
    }

    private static void failItems(PinfoldClient client) throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.builder(client, "/hooks", Codec.TEXT)
                .redeliveryPause(Duration.ofHours(1))
                .build();
        queue.put("rejected");
        queue.take().reject(ERROR);
        queue.put("failing");
        try (var _ = queue.consume(1, item -> {
            throw new IOException(ERROR);
        })) {
            await().until(() -> queue.inspect().delayed() == 1);
        }
        queue.put("held");
        queue.take();
        queue.put("waiting");
    }
}
