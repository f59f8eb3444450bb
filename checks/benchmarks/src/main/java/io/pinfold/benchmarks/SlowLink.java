package io.pinfold.benchmarks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The network between two members, as a proxy on the loopback interface. Thread-safe. */
final class SlowLink implements AutoCloseable {
    private static final int PIECE_BYTES = 64 << 10;
    private static final int PIECES_IN_FLIGHT = 512;
    /** A sender may be so far ahead of a narrow link. */
    private static final long BUFFER_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
    /** A caller of the proxy is never refused, and a new leader of ZooKeeper opens its port late. */
    private static final int CONNECT_ATTEMPTS = 30;

    private static final int PAUSE_MILLIS = 50;

    /** Bytes in flight; none at the end of a connection. */
    @SuppressWarnings("ArrayRecordComponent") // pieces are never compared
    private record Piece(long dueNanos, byte[] bytes) {}

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<ServerSocket> ports = new CopyOnWriteArrayList<>();
    /** When each direction has transmitted what it was given. */
    private final List<AtomicLong> busyUntil =
            List.of(new AtomicLong(System.nanoTime()), new AtomicLong(System.nanoTime()));

    private volatile long delayNanos;
    private volatile int megabits;
    private volatile boolean isCut;

    /** @param bandwidth in Mbit/s for each direction; 0 for no limit */
    void set(Duration roundTrip, int bandwidth, boolean cut) {
        delayNanos = roundTrip.toNanos() / 2;
        megabits = bandwidth;
        isCut = cut;
    }

    /**
     * {@return a port whose connections lead over this link to another port}
     *
     * @param direction 0 or 1, for the end at which the caller is
     */
    int open(int target, int direction) throws IOException {
        ServerSocket port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        ports.add(port);
        run(() -> {
            while (!port.isClosed()) {
                Socket caller = port.accept();
                run(() -> join(caller, target, direction));
            }
        });
        return port.getLocalPort();
    }

    private void join(Socket caller, int target, int direction) throws IOException, InterruptedException {
        try (caller;
                Socket callee = connect(target)) {
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            run(() -> carry(callee, caller, busyUntil.get(1 - direction)));
            carry(caller, callee, busyUntil.get(direction));
        }
    }

    private static Socket connect(int port) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return new Socket(InetAddress.getLoopbackAddress(), port);
            } catch (IOException e) {
                if (attempt == CONNECT_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private void carry(Socket from, Socket to, AtomicLong busy) throws IOException, InterruptedException {
        BlockingQueue<Piece> inFlight = new ArrayBlockingQueue<>(PIECES_IN_FLIGHT);
        run(() -> transmit(from, inFlight, busy));
        try (to) {
            for (boolean isOpen = true; isOpen; ) {
                Piece piece = inFlight.take();
                TimeUnit.NANOSECONDS.sleep(piece.dueNanos - System.nanoTime());
                while (isCut) {
                    Thread.sleep(PAUSE_MILLIS);
                }
                to.getOutputStream().write(piece.bytes);
                isOpen = piece.bytes.length > 0;
            }
        }
    }

    private void transmit(Socket from, BlockingQueue<Piece> inFlight, AtomicLong busy) throws InterruptedException {
        byte[] buffer = new byte[PIECE_BYTES];
        for (int length = 1; length > 0; ) {
            length = read(from, buffer);
            long now = System.nanoTime();
            int limit = megabits;
            long duration = limit == 0 ? 0 : length * 8_000L / limit;
            long sent = busy.updateAndGet(until -> Math.max(until, now) + duration);
            inFlight.put(new Piece(sent + delayNanos, Arrays.copyOf(buffer, length)));
            TimeUnit.NANOSECONDS.sleep(sent - now - BUFFER_NANOS);
        }
    }

    private static int read(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException e) {
            return 0; // the other end learns of a reset as of a close
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    /** A failure only ends the connection or the port of the task. */
    private void run(Task task) {
        var _ = threads.submit(() -> {
            task.run();
            return null;
        });
    }

    @Override
    public void close() throws IOException {
        for (ServerSocket port : ports) {
            port.close();
        }
        threads.shutdownNow();
    }
}
