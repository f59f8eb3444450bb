package io.pinfold.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.ConsoleMode;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What ten open pages take from a server that is as busy as it can be. */
@Tag("long")
@Timeout(300)
class ConsoleCostTest {
    private static final int WRITES = Integer.getInteger("pinfold.console.writes", 400_000);
    private static final int AT_ONCE = 500;
    /** Three per cent of a core if a write takes 5 µs. Once compiled, the pages need less than half of that. */
    private static final int MAX_WRITES_PER_SECOND = 6_000;

    private static final String CONSOLE_THREADS = "pinfold-1-(console.*|admin)";
    private static final String SERVER_THREADS = "pinfold-1-node.*";
    private static final String OVERVIEW = "q=overview&q=history%3Fspan%3Dhour&q=history%3Fspan%3Dday";
    private static final List<String> PAGES = List.of(
            OVERVIEW,
            OVERVIEW,
            "q=changes",
            "q=locks%3Ffilter%3Dorders",
            "q=locks&q=why%3Fpath%3D%2Flocks%2Forders",
            "q=ensemble",
            "q=sessions",
            "q=queues",
            "q=children%3Fpath%3D%2F&q=znode%3Fpath%3D%2Flocks",
            "q=children%3Fpath%3D%2Flocks&q=znode%3Fpath%3D%2Flocks");

    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();

    /** The limit is relative to the CPU time of a write, because both depend on the speed of the machine. */
    @Test
    void tenOpenPagesCostLessThan6000WritesPerSecond() throws Exception {
        ServerConfig config = ServerConfig.standalone()
                .withClientPort(0)
                .withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .withConsole(ConsoleMode.READ);
        try (PinfoldServer server = PinfoldServer.start(config)) {
            assertTrue(server.awaitServing(Duration.ofSeconds(60)));
            try (PinfoldClient client = PinfoldClient.connect(server.connectString());
                    Lease lease = DistributedLock.at(client, "/locks/orders").acquire()) {
                client.create("/written", new byte[100]);
                List<Socket> pages = new ArrayList<>();
                for (String page : PAGES) {
                    pages.add(open(server.adminAddress(), page));
                }
                write(client); // warm-up
                Map<Long, Long> consoleBefore = cpuNanos(CONSOLE_THREADS);
                Map<Long, Long> serverBefore = cpuNanos(SERVER_THREADS);
                long begin = System.nanoTime();
                write(client);
                long nanos = System.nanoTime() - begin;
                double share = (double) spentSince(consoleBefore, CONSOLE_THREADS) / nanos;
                double writeSeconds = spentSince(serverBefore, SERVER_THREADS) / 1e9 / WRITES;
                double writesPerSecond = share / writeSeconds;
                System.out.printf(
                        "ten pages take %.2f %% of a processor, as much as %.0f writes/s%n",
                        100 * share, writesPerSecond);

                assertTrue(lease.isHeld());
                assertTrue(writesPerSecond < MAX_WRITES_PER_SECOND, () -> writesPerSecond + " writes/s");
                for (Socket page : pages) {
                    page.close();
                }
            }
        }
    }

    /** Threads of earlier servers may end meanwhile. */
    private long spentSince(Map<Long, Long> before, String threadNames) {
        return cpuNanos(threadNames).entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }

    /** {@return the processor time of each thread, by its id} */
    private Map<Long, Long> cpuNanos(String threadNames) {
        Map<Long, Long> nanos = new HashMap<>();
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null && thread.getThreadName().matches(threadNames)) {
                nanos.put(thread.getThreadId(), threads.getThreadCpuTime(thread.getThreadId()));
            }
        }
        return nanos;
    }

    private static void write(PinfoldClient client) {
        Semaphore free = new Semaphore(AT_ONCE);
        byte[] data = new byte[100];
        for (int i = 0; i < WRITES; i++) {
            free.acquireUninterruptibly();
            var _ = client.async().set("/written", data, -1).whenComplete((stat, failure) -> free.release());
        }
        free.acquireUninterruptibly(AT_ONCE);
    }

    /** A browser that reads all it gets. */
    private static Socket open(InetSocketAddress address, String page) throws IOException {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        socket.getOutputStream()
                .write(("GET /console/api/events?" + page + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        Thread reader = new Thread(() -> {
            try (InputStream in = socket.getInputStream()) {
                in.transferTo(java.io.OutputStream.nullOutputStream());
            } catch (IOException e) {
                return; // the test is over
            }
        });
        reader.setDaemon(true);
        reader.start();
        return socket;
    }
}
