package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A handler that decides, within a timeout, whether a new connection may proceed. Later handlers see the connection and its data only after
 * {@link #succeed}, and never after {@link #refuse}. Confined to the event loop of the connection.
 */
abstract class HandshakeStep extends ByteToMessageDecoder {
    final Consumer<String> onRefusal;

    private final String mechanism;
    private final int timeoutSeconds;
    private @Nullable ScheduledFuture<?> deadline;
    private boolean over;

    /** @param mechanism what the other end authenticates with, for messages */
    HandshakeStep(String mechanism, int timeoutSeconds, Consumer<String> onRefusal) {
        this.mechanism = mechanism;
        this.timeoutSeconds = timeoutSeconds;
        this.onRefusal = onRefusal;
    }

    /** Sends the first message, if this end has one. */
    void begin(ChannelHandlerContext ctx) {}

    /** Consumes the next message, if all of it has arrived. */
    abstract void receive(ChannelHandlerContext ctx, ByteBuf in);

    @Override
    public final void channelActive(ChannelHandlerContext ctx) {
        Runnable timeout = () -> refuse(ctx, "authentication with " + mechanism + " timed out");
        deadline = ctx.executor().schedule(timeout, timeoutSeconds, TimeUnit.SECONDS);
        begin(ctx);
    }

    @Override
    protected final void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (over) {
            in.skipBytes(in.readableBytes());
        } else {
            receive(ctx, in);
        }
    }

    /** Hands the connection to the next handler, together with the bytes that have already arrived for it. */
    final void succeed(ChannelHandlerContext ctx) {
        if (end()) {
            ctx.fireChannelActive();
            ctx.pipeline().remove(this);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the connection is lost whether or not closing it succeeds
    final void refuse(ChannelHandlerContext ctx, String reason) {
        if (end()) {
            internalBuffer().skipBytes(actualReadableBytes());
            onRefusal.accept(reason);
            ctx.close();
        }
    }

    final boolean isOver() {
        return over;
    }

    /** {@return whether the outcome was still open} */
    private boolean end() {
        boolean wasOpen = !over;
        over = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        return wasOpen;
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        refuse(ctx, String.valueOf(cause.getMessage()));
    }

    @Override
    public final void channelInactive(ChannelHandlerContext ctx) {
        refuse(ctx, "the connection ended during authentication; check that both members use " + mechanism);
    }
}
