package io.pinfold.cli;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A server that measures how long its node loop is held: {@code MeasuredServerMain PORT CONFIG}. A timer on the loop is due every
 * millisecond, and records the CPU time of the loop between two of its runs. Unlike the elapsed time, that does not depend on other
 * processes. Each connection to the port gets the maximum since the previous one.
 */
final class MeasuredServerMain {
    private MeasuredServerMain() {}

    public static void main(String[] arguments) throws Exception {
        PinfoldServer server = PinfoldServer.start(ServerConfig.load(Path.of(arguments[1])));
        server.awaitServing(Duration.ofMinutes(1));
        ScheduledExecutorService loop = (ScheduledExecutorService) field(field(server, "node"), "loop");
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        AtomicLong previous = new AtomicLong();
        AtomicLong longest = new AtomicLong();
        Runnable measure = () -> {
            long now = threads.getCurrentThreadCpuTime();
            longest.accumulateAndGet(now - previous.getAndSet(now), Math::max);
        };
        var _ = loop.scheduleWithFixedDelay(measure, 0, 1, TimeUnit.MILLISECONDS);
        try (ServerSocket port =
                new ServerSocket(Integer.parseInt(arguments[0]), 1, InetAddress.getLoopbackAddress())) {
            System.out.println("serving " + server.connectString());
            while (!server.failure().isDone()) {
                try (Socket socket = port.accept()) {
                    loop.submit(measure).get();
                    new DataOutputStream(socket.getOutputStream()).writeLong(longest.getAndSet(0));
                }
            }
        }
        throw new IOException(server.failure().join());
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
