package io.pinfold.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.ssl.SslHandler;
import io.pinfold.server.ServerWords;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.SocketException;
import java.security.AlgorithmConstraints;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Real TLS engines in memory, with one permit, a simulated clock, and computations that run when the test says so. */
@Tag("slow")
class HandshakeGateTest implements Handshakes.Listener {
    private static final long KEY_EXCHANGE_MILLIS = 100;
    private static final String CLOSED = "the connection was closed during the TLS handshake";

    enum Kind {
        TLS_1_3,
        TLS_1_2,
        HELLO_RETRY
    }

    private long nowMillis;
    private final HandshakeQueue queue = new HandshakeQueue(1, () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
    private final Queue<Runnable> computations = new ArrayDeque<>();
    private final List<Connection> connections = new ArrayList<>();
    private final List<Connection> served = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Logger root = ServerWords.logger(Logger.ROOT_LOGGER_NAME);
    private AppenderBase<ILoggingEvent> log;
    private ReloadingSslContext serverKeys;
    private SSLContext clientKeys;
    private int dropped;
    private int keyExchanges;

    @BeforeEach
    void open() throws IOException {
        serverKeys = ReloadingSslContext.forServer(TestCertificates.of("server"));
        clientKeys = TestCertificates.clientContext("alice");
        String thread = Thread.currentThread().getName();
        log = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getThreadName().equals(thread) && event.getLevel().equals(Level.WARN)) {
                    warnings.add(event.getMessage().split(" ", 2)[0]);
                }
            }
        };
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void close() {
        root.detachAppender(log);
        serverKeys.close();
        connections.forEach(connection -> connection.server.finishAndReleaseAll()); // throws what no handler has caught
    }

    @Override
    public void onRefused(Channel channel, String reason) {
        refusals.add(reason);
    }

    @Override
    public void onDropped() {
        dropped++;
    }

    /** Clients arrive at three times the server's rate, and give up after a second. */
    @ParameterizedTest
    @EnumSource
    void overloadWastesAlmostNoKeyExchange(Kind kind) {
        Queue<Connection> crowd = new ArrayDeque<>(prepare(kind, 120));
        while (!crowd.isEmpty()) {
            Stream.generate(crowd::remove).limit(3).forEach(Connection::start);
            for (int before = keyExchanges; keyExchanges == before; ) {
                computeOne();
            }
            connections.stream()
                    .filter(connection -> connection.isPending() && nowMillis - connection.startMillis >= 1000)
                    .forEach(Connection::reset);
            assertTrue(queue.size()
                    <= connections.stream().filter(Connection::isPending).count());
        }

        assertEquals(40, keyExchanges);
        assertTrue(served.size() >= 35, "served " + served.size());
        served.forEach(connection -> assertEquals(kind == Kind.TLS_1_3 ? 2 : 3, connection.flights));
        assertTrue(dropped > 40, "dropped " + dropped);
        assertEquals(List.of(), refusals);
        assertEquals(List.of("tls-overloaded"), warnings);
    }

    @ParameterizedTest
    @EnumSource
    void silentAndDistantClientsDelayNobody(Kind kind) {
        List<Connection> all = prepare(kind, 8);
        all.get(0).send(new byte[] {22}); // the next one sends nothing at all
        List<Connection> distant = all.subList(2, 7);
        distant.forEach(connection -> connection.isDelayed = true);
        all.subList(2, 8).forEach(Connection::start);

        computeAll();
        assertEquals(List.of(all.get(7)), served);

        distant.forEach(connection -> connection.isDelayed = false);
        exchange();
        computeAll();
        assertEquals(distant, served.subList(1, 6));
    }

    @Test
    void newestGoesFirstAfterALongWaitButOnlyUntilTheQueueIsEmpty() {
        List<Connection> first = start(4);
        nowMillis += 2000;
        computeAll();
        assertEquals(Stream.of(0, 3, 2, 1).map(first::get).toList(), served);

        served.clear();
        List<Connection> second = start(4);
        computeAll();
        assertEquals(second, served);
    }

    @Test
    void overloadIsLoggedAgainAfterAMinute() {
        start(3);
        nowMillis += 2000;
        computeOne();
        nowMillis += 60_000;
        computeAll();

        assertEquals(List.of("tls-overloaded", "tls-overloaded"), warnings);
    }

    @Test
    void clientThatLeavesWhileItsPermitWaitsForAThreadCostsNothing() {
        Connection leaving = start(1).get(0);
        SslHandler tls = leaving.tls();
        leaving.reset();
        computeAll();

        assertNull(tls.engine().getHandshakeSession());
    }

    @Test
    void clientThatLeavesTheQueueCostsNothing() {
        List<Connection> all = start(4);
        assertNull(all.get(1).tls());
        assertEquals(3, queue.size());

        all.get(1).endOutput();
        all.get(2).reset();
        all.get(3).server.advanceTimeBy(10, TimeUnit.SECONDS);
        exchange();

        assertEquals(0, queue.size());
        all.subList(1, 4).forEach(connection -> assertFalse(connection.server.isOpen()));
        computeAll();
        assertEquals(1, keyExchanges);
        assertEquals(List.of(CLOSED, CLOSED, "TLS failed: handshake timed out after 10000ms"), refusals);
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @EnumSource
    void resetDuringAnyComputationPassesThePermitOn(Kind kind) {
        for (int steps = 0; ; steps++) {
            List<Connection> pair = prepare(kind, 2);
            pair.get(0).start();
            for (int i = 0; i < steps; i++) {
                computeOne();
            }
            if (!served.isEmpty()) {
                break; // the handshake has no further computation
            }
            pair.get(1).start();
            pair.get(0).reset();
            computeAll();
            assertEquals(List.of(pair.get(1)), served);
            served.clear();
        }
        assertEquals(List.of(), warnings);
    }

    @Test
    void requestBeforeAnEarlyEndIsDeliveredHoweverLongTheCheckWaits() {
        Connection probe = start(2).get(0);
        computeOne();
        probe.endOutput();
        probe.server.advanceTimeBy(9, TimeUnit.SECONDS);
        computeAll();

        assertEquals(List.of("ruok", "end"), probe.received);
        assertNull(probe.server.pipeline().get(HandshakeGate.class));
    }

    @Test
    void incompleteFlightClosesAsSoonAsItHasBeenComputed() {
        Connection probe = start(1).get(0);
        probe.isDelayed = true;
        computeOne();
        byte[] flight = probe.client.takeOutput();
        probe.send(Arrays.copyOf(flight, flight.length - 100));
        probe.endOutput();
        computeAll();

        assertFalse(probe.server.isOpen());
        assertEquals(List.of(CLOSED), refusals);
    }

    @Test
    void refusedCertificateIsReportedUnderOverloadAndAfterAnEarlyEnd() throws IOException {
        start(1);
        clientKeys = TestCertificates.clientContext("stranger");
        Connection stranger = start(1).get(0);
        nowMillis += 5000;
        computeOne();
        computeOne();
        stranger.endOutput();
        computeAll();

        assertEquals(List.of(), stranger.received);
        assertEquals(1, refusals.size());
        assertTrue(refusals.get(0).matches("TLS failed: .*certificat.*"), refusals.get(0));
    }

    @Test
    void certificateThatFailsAfterAResetIsReportedOnlyOnce() throws IOException {
        clientKeys = TestCertificates.clientContext("stranger");
        Connection stranger = start(1).get(0);
        computeOne();
        computations.remove().run();
        stranger.reset();
        Connection early = start(1).get(0);
        computeOne();
        early.reset();
        computeAll();

        early.server.checkException();
        assertEquals(2, refusals.size());
    }

    @Test
    void portCheckIsNotARefusedClientUnlessItSendsAByteOrNeverLeaves() {
        List<Connection> all = prepare(Kind.TLS_1_3, 5);
        all.get(0).endOutput();
        all.get(1).reset();
        all.get(2).server.pipeline().fireExceptionCaught(new SocketException("Connection reset"));
        exchange();

        all.subList(0, 3).forEach(connection -> assertFalse(connection.server.isOpen()));
        assertEquals(List.of(), refusals);

        all.get(3).send(new byte[] {22});
        all.get(3).endOutput();
        all.get(4).server.advanceTimeBy(10, TimeUnit.SECONDS);
        exchange();

        assertEquals(List.of(CLOSED, "TLS failed: handshake timed out after 10000ms"), refusals);
        assertEquals(0, dropped);
    }

    @Test
    void waitingClientCannotFillTheHeap() {
        Connection waiting = start(2).get(1);
        waiting.send(new byte[64 * 1024]);

        assertFalse(waiting.server.isOpen());
        assertEquals(0, queue.size());
    }

    @Test
    void moreCpusGiveMoreThreads() {
        assertEquals(
                List.of(2, 2, 3, 7, 16),
                Stream.of(1, 2, 4, 8, 96).map(Handshakes::threadsFor).toList());
    }

    private List<Connection> prepare(Kind kind, int count) {
        return Stream.generate(() -> new Connection(kind)).limit(count).toList();
    }

    private List<Connection> start(int count) {
        List<Connection> started = prepare(Kind.TLS_1_3, count);
        started.forEach(Connection::start);
        return started;
    }

    private void computeAll() {
        while (!computations.isEmpty()) {
            computeOne();
        }
    }

    private void computeOne() {
        assertEquals(1, computations.size());
        computations.remove().run();
        exchange();
    }

    private void exchange() {
        do {
            connections.forEach(Connection::exchange);
        } while (connections.stream().anyMatch(connection -> connection.server.hasPendingTasks()));
    }

    /** Both ends of a connection. As a handler, it stands for the server's application. */
    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        final EmbeddedChannel server = new EmbeddedChannel();
        final Probe client;
        final List<String> received = new ArrayList<>();
        byte[] hello;
        long startMillis = -1;
        int flights;
        boolean isDelayed;
        boolean hasExchangedKeys;

        Connection(Kind kind) {
            client = new Probe(clientKeys, kind == Kind.TLS_1_2 ? "TLSv1.2" : "TLSv1.3", "ruok");
            hello = client.takeOutput();
            server.freezeTime();
            connections.add(this);
            server.pipeline()
                    .addLast(
                            new TaskRunner(),
                            new HandshakeGate(serverKeys, queue, computations::add, HandshakeGateTest.this),
                            this)
                    .fireChannelActive();
            if (kind == Kind.HELLO_RETRY) {
                send(Arrays.copyOf(hello, 1)); // creates the engine
                hello = Arrays.copyOfRange(hello, 1, hello.length);
                refuseOfferedKeyShares();
            }
        }

        private void refuseOfferedKeyShares() {
            SSLParameters parameters = tls().engine().getSSLParameters();
            parameters.setAlgorithmConstraints((AlgorithmConstraints) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {AlgorithmConstraints.class},
                    (proxy, method, arguments) -> !(arguments[1] instanceof String name
                            && name.matches("(?i)x25519.*|secp256r1")
                            && isChoosingKeyShare())));
            tls().engine().setSSLParameters(parameters);
        }

        /** The certificates need one of the same curves. */
        private static boolean isChoosingKeyShare() {
            return StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().contains("KeyShare")));
        }

        SslHandler tls() {
            return server.pipeline().get(SslHandler.class);
        }

        boolean isPending() {
            return startMillis >= 0 && server.isOpen() && received.isEmpty();
        }

        void start() {
            startMillis = nowMillis;
            flights = 0;
            send(hello);
        }

        void send(byte[] bytes) {
            if (bytes.length > 0) {
                flights++;
                server.writeInbound(Unpooled.wrappedBuffer(bytes));
            }
        }

        void endOutput() {
            server.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }

        void reset() {
            server.unsafe().close(server.voidPromise());
            server.runPendingTasks();
        }

        void exchange() {
            if (!server.isOpen()) {
                server.runPendingTasks();
                return;
            }
            server.writeInbound((Runnable) server::runPendingTasks);
            if (!hasExchangedKeys && tls() != null && tls().engine().getHandshakeSession() != null) {
                hasExchangedKeys = true;
                keyExchanges++;
                nowMillis += KEY_EXCHANGE_MILLIS;
            }
            if (server.isOpen()) {
                client.receive(Probe.drain(server.outboundMessages()));
                send(isDelayed ? new byte[0] : client.takeOutput());
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf request) {
            received.add(request.toString(US_ASCII));
            served.add(this);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                received.add("end");
            }
        }
    }

    /** Outside a read, an embedded channel starts its next task in the middle of a flush, which no real event loop does. */
    private static final class TaskRunner extends SimpleChannelInboundHandler<Runnable> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Runnable tasks) {
            tasks.run();
        }
    }
}
