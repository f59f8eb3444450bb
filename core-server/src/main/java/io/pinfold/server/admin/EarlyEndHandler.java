package io.pinfold.server.admin;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;

/**
 * Lets a probe end its output before the server has finished the TLS handshake. The connection then closes when the server wants to read
 * the next request, as it does without TLS. Confined to the thread of the port.
 */
final class EarlyEndHandler extends ChannelDuplexHandler {
    private boolean hasInputEnded;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    /** The handshake is complete. */
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        ctx.fireChannelActive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            hasInputEnded = true;
            if (ctx.channel().config().isAutoRead()) {
                read(ctx);
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    @Override
    public void read(ChannelHandlerContext ctx) {
        if (hasInputEnded) {
            var _ = ctx.close();
        } else {
            ctx.read();
        }
    }
}
