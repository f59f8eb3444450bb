package io.pinfold.server.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/** The TLS handler behind a {@link HandshakeGate}, which runs its computations and enforces its timeout. */
final class GatedSslHandler extends SslHandler {
    GatedSslHandler(SSLEngine engine, Executor computations) {
        super(engine, computations);
        setHandshakeTimeoutMillis(0);
    }

    /** A computation can fail after its connection has closed, and Netty would warn that nobody handles that. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!ctx.isRemoved()) {
            ctx.fireExceptionCaught(cause);
        }
    }
}
