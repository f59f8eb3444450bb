package io.pinfold.server.transport;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.net.InetSocketAddress;

/** Counts a client's socket from its first moment, and lets nobody hear of one too many. Confined to the loop of the socket. */
final class ConnectionLimitHandler extends ChannelDuplexHandler {
    private final ClientAcceptor acceptor;
    private final boolean isTlsRequired;
    private String admitted = "";
    private boolean isCountedAsTls;
    private boolean left;

    ConnectionLimitHandler(ClientAcceptor acceptor, boolean isTlsRequired) {
        this.acceptor = acceptor;
        this.isTlsRequired = isTlsRequired;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        String host =
                ((InetSocketAddress) ctx.channel().remoteAddress()).getAddress().getHostAddress();
        if (!acceptor.admit(host)) {
            ctx.close();
        } else if (isTlsRequired && !acceptor.admitTls(host)) {
            acceptor.leave(host);
            ctx.close();
        } else {
            admitted = host;
            isCountedAsTls = isTlsRequired;
            ctx.channel().closeFuture().addListener(closed -> leave());
            ctx.fireChannelActive();
        }
    }

    /** The client has begun a TLS handshake at a port where that is optional. {@return whether it may go on} */
    boolean admitTls() {
        isCountedAsTls = !left && acceptor.admitTls(admitted);
        return isCountedAsTls;
    }

    /** Whoever sees that the connection has closed may open another, so it does not count any more. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        leave();
        ctx.close(promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (!admitted.isEmpty()) {
            ctx.fireChannelInactive();
        }
    }

    private void leave() {
        if (!admitted.isEmpty() && !left) {
            left = true;
            acceptor.leave(admitted);
            if (isCountedAsTls) {
                acceptor.leaveTls();
            }
        }
    }
}
