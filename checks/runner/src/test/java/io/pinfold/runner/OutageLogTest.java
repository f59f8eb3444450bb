package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OutageLogTest {
    private static final int LINES_PER_MINUTE = 10;

    @RegisterExtension
    final RecordedLog log = new RecordedLog();

    @Test
    void manyWaitersWithoutAServerLogOnlyAFewLines() throws Exception {
        long begunNanos = System.nanoTime();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                PinfoldClient client = PinfoldClient.builder("127.0.0.1:" + silent.getLocalPort())
                        .operationTimeout(Duration.ofMillis(50))
                        .build()) {
            List<Thread> waiters = IntStream.range(0, 200)
                    .mapToObj(i -> DistributedLock.at(client.namespace("/tenant-" + i), "/outage-log"))
                    .map(lock -> Thread.startVirtualThread(new FutureTask<>(lock::acquire)))
                    .toList();

            // A waiter's only timed wait ends with its line.
            await().until(() -> log.events("acquire-unanswered", "/outage-log").size() >= LINES_PER_MINUTE
                    && waiters.stream().allMatch(waiter -> waiter.getState() == Thread.State.WAITING));
        }

        long minutes = Duration.ofNanos(System.nanoTime() - begunNanos).toMinutes() + 1;
        assertThat((long) log.events("acquire-unanswered", "/outage-log").size())
                .isLessThanOrEqualTo(minutes * LINES_PER_MINUTE);
    }
}
