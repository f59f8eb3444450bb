package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.WriteTimeoutHandler;
import io.pinfold.tls.netty.TlsReadyHandler;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The socket of a client, as the node loop uses it. The socket may have another loop: then Netty carries over what is sent, and counts it as
 * pending from the first moment. Thread-safe.
 */
final class ClientSocket {
    /** How long a client may take to read the last replies before its connection closes. */
    private static final int LAST_REPLIES_SECONDS = 5;
    /** How long an operator may take to read a part of an answer. */
    private static final int OPERATOR_SECONDS = 30;

    private final ChannelHandlerContext context;
    private final Channel channel;
    private final Executor node;

    ClientSocket(ChannelHandlerContext context, Executor node) {
        this.context = context;
        this.channel = context.channel();
        this.node = node;
    }

    InetSocketAddress remote() {
        return (InetSocketAddress) channel.remoteAddress();
    }

    boolean isSecure() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    @Nullable
    X509Certificate certificate() {
        return TlsReadyHandler.certificateOf(context);
    }

    /** {@return whether no replies wait in vain for the client} If it has gone, what it sent before still counts. */
    boolean isWritable() {
        ChannelOutboundBuffer queued = channel.unsafe().outboundBuffer();
        return queued == null || queued.isWritable();
    }

    /** {@return the bytes of all replies that have not left as a whole} */
    long pendingBytes() {
        ChannelOutboundBuffer queued = channel.unsafe().outboundBuffer();
        return queued == null ? 0 : queued.totalPendingWriteBytes();
    }

    /** {@return the bytes that have not left} Another thread may see a value that is a little old. */
    long unsentBytes() {
        ChannelOutboundBuffer queued = channel.unsafe().outboundBuffer();
        return queued == null ? 0 : queued.totalPendingWriteBytes() - queued.currentProgress();
    }

    /** Reads on, or stops that. Only the socket's loop may do it: otherwise Netty can miss that there is something to read. */
    void read(boolean wanted) {
        onItsLoop(() -> channel.config().setAutoRead(wanted));
    }

    private void onItsLoop(Runnable task) {
        if (context.executor().inEventLoop()) {
            task.run();
        } else if (channel.isOpen()) { // the loop may end with its last socket
            context.executor().execute(task);
        }
    }

    /** Sends a copy of these bytes. */
    void send(byte[] bytes, int length) {
        ByteBuf out = context.alloc().directBuffer(length, length).writeBytes(bytes, 0, length);
        context.writeAndFlush(out, context.voidPromise());
    }

    /** Runs something on the node loop if at least so many bytes are pending when the socket has sent what it could. */
    void ifPending(int bytes, Runnable task) {
        if (pendingBytes() < bytes) {
            return;
        }
        if (context.executor().inEventLoop()) {
            task.run();
        } else {
            onItsLoop(() -> {
                if (pendingBytes() >= bytes) {
                    node.execute(task);
                }
            });
        }
    }

    /**
     * Hands the socket to what answers an operator.
     *
     * @param closed runs on the node loop when the socket has closed. The pipeline is not told if that happens while it has no loop
     */
    void answer(Consumer<Channel> sender, Runnable closed) {
        channel.closeFuture().addListener(done -> node.execute(closed));
        onItsLoop(() -> {
            if (channel.isOpen()) { // Netty overflows its stack if a handler that it has removed deregisters
                handOver(sender);
            }
        });
    }

    private void handOver(Consumer<Channel> sender) {
        // Netty 4.2 can wait no more for a socket whose other side ended its output, unless it is registered anew
        EventLoop loop = channel.eventLoop();
        context.deregister()
                .addListener(gone -> loop.register(channel).addListener(back -> {
                    if (!channel.isOpen()) {
                        return; // the other side has reset the connection
                    }
                    channel.pipeline().addBefore(context.name(), null, new WriteTimeoutHandler(OPERATOR_SECONDS));
                    sender.accept(channel);
                }));
    }

    /** Closes when the client has read what was sent, or takes too long for that. */
    void closeBehindReplies() {
        onItsLoop(() -> {
            context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            if (channel.isOpen()) {
                context.executor().schedule(this::close, LAST_REPLIES_SECONDS, TimeUnit.SECONDS);
            }
        });
    }

    /** Closes at once. */
    void close() {
        context.close();
    }
}
