package io.pinfold.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.LeaderElection;
import io.pinfold.framework.Codec;
import io.pinfold.locks.DistributedLock;
import io.pinfold.queue.PutOptions;
import io.pinfold.queue.WorkQueue;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Takes the screenshots of the manual from a real ensemble; {@code tools/console/screenshots} runs it. */
@EnabledIfSystemProperty(named = ScreenshotsTest.DIRECTORY, matches = ".+")
@Timeout(900)
class ScreenshotsTest {
    static final String DIRECTORY = "pinfold.screenshots";

    private final Path images = Path.of(System.getProperty(DIRECTORY));

    @TempDir
    private Path dir;

    @Test
    void takesScreenshots() throws Exception {
        StringBuilder members = new StringBuilder();
        for (int id = 1; id <= 3; id++) {
            try (ServerSocket free = new ServerSocket(0)) {
                members.append("server.%d=127.0.0.1:%d:0\n".formatted(id, free.getLocalPort()));
            }
        }
        ScheduledExecutorService workload = Executors.newSingleThreadScheduledExecutor();
        try (Browser browser = Browser.open();
                PinfoldServer first = start(1, members);
                PinfoldServer second = start(2, members);
                PinfoldServer third = start(3, members);
                PinfoldClient billing = PinfoldClient.connect(first.connectString());
                PinfoldClient shipping = PinfoldClient.connect(second.connectString());
                WorkQueue<String> mail = WorkQueue.at(billing, "/queues/mail", Codec.TEXT);
                WorkQueue<String> thumbnails = WorkQueue.at(shipping, "/queues/thumbnails", Codec.TEXT)) {
            assertTrue(third.awaitServing(Duration.ofMinutes(1)));
            String console = "http://localhost:" + first.adminAddress().getPort() + "/console/#/";
            LeaderElection.builder(billing, "/elections/scheduler")
                    .candidate("billing-1")
                    .build()
                    .campaign();
            var _ = workload.scheduleWithFixedDelay(() -> work(billing), 0, 200, TimeUnit.MILLISECONDS);
            browser.visit(console + "overview");
            await().atMost(Duration.ofMinutes(10))
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> minutesRecorded(browser)
                            >= Double.parseDouble(System.getProperty(DIRECTORY + ".minutes", "4.6")));
            shoot(browser, console + "overview", "Healthy", "overview");

            shootLocks(browser, console + "locks?path=/locks/invoice-run", second.connectString());

            deadlock(billing, shipping);
            mail.put("invoice 1042", PutOptions.DEFAULT.withKey("customer-4711"));
            mail.take().reject("The mail server refused the address ada@example.invalid");
            mail.put("invoice 1043", PutOptions.DEFAULT.withKey("customer-5280"));
            mail.take();
            for (int i = 0; i < 120; i++) {
                thumbnails.put("image " + i);
            }
            browser.evaluate("fetch('api/login', { method: 'POST', headers: { '" + RequestGuard.HEADER
                    + "': '1' }, body: 'user=ada&password=secret' })");
            browser.evaluate("location.reload()");
            shoot(browser, console + "queues?path=/queues/mail", "backlog", "queues");
            shoot(browser, console + "locks", "long wait", "long-waits");
            shoot(browser, console + "overview", "Alarm raised: deadlock", "alarms");
            shoot(browser, console + "ensemble", "follower", "ensemble");
        } finally {
            workload.shutdownNow();
        }
    }

    private PinfoldServer start(int id, CharSequence members) throws IOException {
        Path data = Files.createDirectories(dir.resolve("member" + id));
        Files.writeString(data.resolve("myid"), id + "\n");
        return PinfoldServer.start(
                ServerConfig.load(Files.writeString(dir.resolve(id + ".cfg"), members + """
                clientPort=0
                clientPortAddress=127.0.0.1
                admin.serverPort=0
                pinfold.jmx=false
                pinfold.console=write
                pinfold.electionTimeout=2000
                pinfold.alarmDelaySeconds=40
                pinfold.alarmWaitSeconds=10
                dataDir=""" + data)));
    }

    private static double minutesRecorded(Browser browser) {
        return Double.parseDouble(
                browser.evaluate(
                        "fetch('api/history').then(answer => answer.json())"
                                + ".then(({ series, step }) => series.heap.filter(value => value !== null).length * step / 60000, () => 0)"));
    }

    /** The load rises and falls, so that the charts have something to show. */
    private static void work(PinfoldClient client) {
        long orders = Math.round(4 + 3 * Math.sin(System.currentTimeMillis() / 20_000.0));
        for (int i = 0; i < orders; i++) {
            lock(client, "/locks/orders/" + i, "billing-1")
                    .acquireAsync()
                    .join()
                    .close();
        }
    }

    /** These holders and waiters have sessions of their own, which end before the deadlock begins. */
    private void shootLocks(Browser browser, String address, String servers) throws Exception {
        try (PinfoldClient one = PinfoldClient.connect(servers);
                PinfoldClient two = PinfoldClient.connect(servers);
                PinfoldClient three = PinfoldClient.connect(servers)) {
            lock(one, "/locks/invoice-run", "billing-2").acquire();
            lock(one, "/locks/stock/berlin", "billing-2").acquire();
            browser.visit(address);
            browser.await("document.querySelector('aside')?.innerText.includes('Acquired at') === true");
            var unused = lock(two, "/locks/invoice-run", "billing-3").acquireAsync();
            browser.await("document.querySelector('aside').innerText.includes('billing-3')");
            unused = lock(three, "/locks/invoice-run", "reports-1").acquireAsync();
            unused = lock(three, "/locks/stock/berlin", "reports-1").acquireAsync();
            browser.await("document.querySelector('aside').innerText.includes('reports-1')");
            shoot(browser, address, "2 with waiters", "locks");
        }
    }

    private static void deadlock(PinfoldClient billing, PinfoldClient shipping) throws InterruptedException {
        lock(billing, "/locks/accounts/17", "billing-1").acquire();
        lock(shipping, "/locks/accounts/42", "shipping-2").acquire();
        lock(shipping, "/locks/nightly-report", "shipping-2").acquire();
        var unused = lock(billing, "/locks/accounts/42", "billing-1").acquireAsync();
        unused = lock(shipping, "/locks/accounts/17", "shipping-2").acquireAsync();
        unused = lock(shipping, "/locks/nightly-report", "reports-1").acquireAsync();
    }

    private static DistributedLock lock(PinfoldClient client, String path, String owner) {
        return DistributedLock.builder(client, path).owner(owner).build();
    }

    /** Takes a wide and a narrow picture of a page, once it shows a text. */
    private void shoot(Browser browser, String address, String text, String name) throws IOException {
        browser.visit(address);
        browser.await("document.querySelector('main')?.textContent.includes('" + text + "') === true");
        for (int width : new int[] {390, 1400}) {
            browser.resize(width, 400, false);
            int height = Integer.parseInt(
                    browser.evaluate(
                            "Math.max(...['html', 'main', 'section', 'aside'].map(tag => document.querySelector(tag)?.scrollHeight ?? 0))"));
            browser.resize(width, height + 60, false);
            browser.evaluate("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
            Path file = images.resolve("console-" + name + (width == 390 ? "-narrow" : "") + ".png");
            browser.screenshot(file);
            assertTrue(Files.size(file) > 5_000, file + " is blank");
        }
    }
}
