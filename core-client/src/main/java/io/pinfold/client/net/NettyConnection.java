package io.pinfold.client.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.jspecify.annotations.Nullable;

/** One TCP connection. Confined to the loop. */
@ChannelHandler.Sharable // reused when a name has several addresses and the first one does not answer
final class NettyConnection extends ChannelInboundHandlerAdapter implements ServerConnection {
    private static final int MAX_CAUSES = 8;

    private final ServerConnectionListener listener;
    private byte[] scratch = new byte[1 << 13];
    private @Nullable Channel channel;
    private boolean closed;
    private String reason = "the server closed the connection";

    NettyConnection(ServerConnectionListener listener) {
        this.listener = listener;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void send(byte[] bytes, int length) {
        Channel open = channel;
        if (open != null && !closed) {
            open.writeAndFlush(open.alloc().buffer(length).writeBytes(bytes, 0, length), open.voidPromise());
        }
    }

    @Override
    public void close() {
        closed = true;
        if (channel != null) {
            channel.close();
        }
    }

    void resolving(boolean isUnderWay) {
        if (!closed) {
            listener.resolving(isUnderWay);
        }
    }

    void failed(String why) {
        if (!closed) {
            closed = true;
            listener.disconnected(why);
        }
    }

    /** Ends the connection if the failure is an error or was caused by one. {@return whether it is} */
    boolean failIfError(@Nullable Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
            if (cause instanceof Error error) {
                if (!closed) {
                    close();
                    listener.failed(error);
                }
                return true;
            }
        }
        return false;
    }

    /** A step of connecting has thrown. */
    void failed(Throwable failure) {
        if (!failIfError(failure)) {
            failed(failure.toString());
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        adopt(context, listener::connected);
    }

    private void adopt(ChannelHandlerContext context, Runnable report) {
        if (closed) {
            context.close();
            return;
        }
        channel = context.channel();
        report.run();
        listener.turnEnded();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf arrived = (ByteBuf) message;
        try {
            int length = arrived.readableBytes();
            if (scratch.length < length) {
                scratch = new byte[Math.max(length, 2 * scratch.length)];
            }
            arrived.readBytes(scratch, 0, length);
            if (!closed) {
                listener.received(scratch, 0, length);
            }
        } finally {
            arrived.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        listener.turnEnded(); // also for a connection that was closed in this turn: its end must still be processed
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (channel != null) { // otherwise the attempt failed, and its own future reports that
            failed(reason);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        failIfError(cause);
        reason = SystemEnvironment.describe(cause);
        context.close();
    }

    /** {@return the handler behind that of TLS} With TLS 1.3, a server refuses a certificate when the handshake is over on this side. */
    ChannelHandler alerts() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelActive(ChannelHandlerContext context) {
                adopt(context, listener::securing);
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof SslHandshakeCompletionEvent done) {
                    failIfError(done.cause());
                }
                context.fireUserEventTriggered(event);
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                failIfError(cause);
                reason = "TLS failed: "
                        + SystemEnvironment.describe(cause.getCause() == null ? cause : cause.getCause());
                context.fireExceptionCaught(cause);
            }
        };
    }
}
