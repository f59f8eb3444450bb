package io.pinfold.runner.growth;

import com.sun.management.ThreadMXBean;
import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.function.Executable;

/** A server and its clients in this JVM, whose work is counted. Nothing else may run in the JVM meanwhile. */
final class Crowd implements AutoCloseable {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final PinfoldServer server;
    private final Map<Integer, PinfoldClient> clients = new HashMap<>();
    private final LongAdder requests = new LongAdder();
    private final LongAdder traffic = new LongAdder();

    Crowd() throws IOException {
        server = PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
    }

    /** {@return the client with a number, which connects at its first use} */
    PinfoldClient client(int number) {
        return clients.computeIfAbsent(
                number,
                _ -> PinfoldClient.builder(server.connectString()).build(new CountingEnvironment(requests, traffic)));
    }

    /** {@return the average cost of an operation} */
    Cost measure(Executable operation, int times) throws Throwable {
        awaitSilence();
        long requestsBefore = requests.sum();
        long trafficBefore = traffic.sum();
        Map<Long, Long> allocatedBefore = allocatedByThread();
        for (int i = 0; i < times; i++) {
            operation.execute();
        }
        long allocated = allocatedByThread().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - allocatedBefore.getOrDefault(thread.getKey(), 0L)))
                .sum();
        return new Cost(
                (double) (requests.sum() - requestsBefore) / times,
                (double) (traffic.sum() - trafficBefore) / times,
                (double) allocated / times);
    }

    /** Returns when no client has sent another request during a round trip of each one. */
    void awaitSilence() {
        long before;
        do {
            before = requests.sum();
            clients.values().forEach(client -> client.sync("/"));
        } while (requests.sum() > before + clients.size());
    }

    private static Map<Long, Long> allocatedByThread() {
        long[] ids = THREADS.getAllThreadIds();
        long[] bytes = THREADS.getThreadAllocatedBytes(ids);
        Map<Long, Long> byThread = new HashMap<>();
        for (int i = 0; i < ids.length; i++) {
            byThread.put(ids[i], bytes[i]);
        }
        return byThread;
    }

    @Override
    public void close() {
        clients.values().forEach(PinfoldClient::close);
        server.close();
    }
}
