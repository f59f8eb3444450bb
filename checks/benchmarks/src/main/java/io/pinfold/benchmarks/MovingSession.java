package io.pinfold.benchmarks;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An imitated client that keeps one session alive over TLS, and moves it to another member when its connection ends. It is much cheaper
 * than a real client, so that one CPU can stand for a fleet. Every handshake is a full one. Confined to its event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure closes the connection, which starts the next attempt
final class MovingSession {
    static final int SESSION_MILLIS = 30_000;

    private static final int PING_XID = -2;
    private static final int PING = 11;

    /**
     * What all sessions of a trial share.
     *
     * @param ports the members that keep running
     * @param product whose client is imitated
     */
    record Fleet(EventLoop loop, SslContext keys, List<Integer> ports, Product product) {}

    final CompletableFuture<Boolean> opened = new CompletableFuture<>();
    /** Completes with the {@link System#nanoTime} at which the first connection ends. */
    final CompletableFuture<Long> disconnected = new CompletableFuture<>();
    /** Completes with the {@link System#nanoTime} at which another member continues the session, and is cancelled if it has expired. */
    final CompletableFuture<Long> moved = new CompletableFuture<>();

    private final Fleet fleet;
    private final byte[] password = new byte[16];
    private long sessionId;
    private int nextPort = ThreadLocalRandom.current().nextInt(2);

    MovingSession(Fleet fleet) {
        this.fleet = fleet;
    }

    /** Any thread. */
    void open(int port) {
        connect(port, SESSION_MILLIS);
    }

    private void connect(int port, int timeoutMillis) {
        new Bootstrap()
                .group(fleet.loop)
                .channel(NioSocketChannel.class)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(fleet.keys.newHandler(channel.alloc()))
                                .addLast(new LengthFieldBasedFrameDecoder(1024, 0, 4, 0, 4))
                                .addLast(new Attempt(timeoutMillis));
                    }
                })
                .connect(InetAddress.getLoopbackAddress(), port);
    }

    /** Pinfold's client doubles its timeout after each failed attempt, whereas ZooKeeper's is constant. */
    private void reconnect(boolean wasConnected, int lastTimeoutMillis) {
        boolean isPinfold = fleet.product != Product.ZOOKEEPER;
        int growing = wasConnected ? SESSION_MILLIS / 9 : Math.min(2 * lastTimeoutMillis, SESSION_MILLIS / 2);
        int timeoutMillis = isPinfold ? growing : SESSION_MILLIS / 3;
        int pauseMillis = ThreadLocalRandom.current().nextInt(isPinfold && wasConnected ? 100 : 1000);
        int port = fleet.ports.get(nextPort++ % fleet.ports.size());
        fleet.loop.schedule(() -> connect(port, timeoutMillis), pauseMillis, TimeUnit.MILLISECONDS);
    }

    /** One connection. The TLS handshake and the request for the session each have the timeout. */
    private final class Attempt extends SimpleChannelInboundHandler<ByteBuf> {
        private final int timeoutMillis;
        private @Nullable Future<?> timer;
        private boolean isConnected;

        Attempt(int timeoutMillis) {
            this.timeoutMillis = timeoutMillis;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            restartTimeout(ctx);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
                restartTimeout(ctx);
                ctx.writeAndFlush(
                        Unpooled.wrappedBuffer(RawSession.connectRequest(SESSION_MILLIS, sessionId, password)));
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf reply) {
            if (isConnected) {
                return;
            }
            if (reply.skipBytes(4).readInt() == 0) {
                moved.cancel(false);
                ctx.close();
                return;
            }
            isConnected = true;
            sessionId = reply.readLong();
            reply.skipBytes(4).readBytes(password);
            if (!opened.complete(true)) {
                moved.complete(System.nanoTime());
            }
            Runnable ping = () -> ctx.writeAndFlush(Unpooled.copyInt(8, PING_XID, PING));
            setTimer(fleet.loop.scheduleAtFixedRate(
                    ping, SESSION_MILLIS / 3, SESSION_MILLIS / 3, TimeUnit.MILLISECONDS));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            opened.completeExceptionally(cause);
            ctx.close();
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext ctx) {
            setTimer(null);
            disconnected.complete(System.nanoTime());
            if (sessionId == 0) {
                opened.completeExceptionally(new IllegalStateException("A member did not open a session"));
            } else if (!moved.isCancelled() && !fleet.loop.isShuttingDown()) {
                reconnect(isConnected, timeoutMillis);
            }
        }

        private void restartTimeout(ChannelHandlerContext ctx) {
            setTimer(fleet.loop.schedule(() -> ctx.close(), timeoutMillis, TimeUnit.MILLISECONDS));
        }

        private void setTimer(@Nullable Future<?> next) {
            if (timer != null) {
                timer.cancel(false);
            }
            timer = next;
        }
    }
}
