package io.pinfold.testing;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A clock that advances only as a server process makes progress, so that a limit on a client's wait does not depend on the speed or the load
 * of the machine. It counts the two reasons for which a server can keep a client waiting:
 *
 * <ul>
 *   <li>The server computes. Its CPU time counts, in relation to the CPU time of its own start.
 *   <li>The server overlooks the client. Each answer to another client, who asks at most twenty times a second, counts as 50 ms.
 * </ul>
 */
final class ServerClock implements AutoCloseable {
    /** About the CPU time in which a server starts on an idle machine of ordinary speed. */
    private static final Duration USUAL_START = Duration.ofSeconds(2);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(50);

    private final ProcessHandle process;
    private final double speed;
    private final AtomicLong answers = new AtomicLong();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param server has just started */
    ServerClock(ServerProcess server, Duration hangTimeout) {
        process = ProcessHandle.of(server.pid()).orElseThrow();
        speed = (double) USUAL_START.toNanos()
                / process.info().totalCpuDuration().orElseThrow().toNanos();
        Thread prober = new Thread(() -> probe(server.port(), hangTimeout), "server-clock");
        prober.setDaemon(true);
        prober.start();
    }

    long nowNanos() {
        // If the process has ended, its clients fail anyway.
        long cpuNanos = process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
        return (long) (cpuNanos * speed) + answers.get() * PROBE_INTERVAL.toNanos();
    }

    private void probe(int port, Duration timeout) {
        try {
            while (!closed.await(PROBE_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
                answers.addAndGet(isAnswered(port, timeout) ? 1 : 0);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isAnswered(int port, Duration timeout) {
        try {
            return !FourLetterWord.ask(port, "ruok", timeout).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
