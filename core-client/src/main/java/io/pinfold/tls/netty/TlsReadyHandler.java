package io.pinfold.tls.netty;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Follows the TLS handler in the pipeline: later handlers learn of the connection only after a successful handshake,
 * and never of a failed one. Confined to the loop of the connection.
 */
public final class TlsReadyHandler extends ChannelInboundHandlerAdapter {
    private final Consumer<String> onRefusal;
    private final Function<SSLSession, String> check;
    private boolean open;
    private boolean refused;

    /** Creates the handler; {@code onRefusal} gets the reason of a failed handshake, at most once. */
    public TlsReadyHandler(Consumer<String> onRefusal) {
        this(onRefusal, session -> "");
    }

    /** @param check says why a peer with this session, which the JDK accepts, is refused; empty for those that are not */
    TlsReadyHandler(Consumer<String> onRefusal, Function<SSLSession, String> check) {
        this.onRefusal = onRefusal;
        this.check = check;
    }

    /** {@return the certificate of the peer, or null if it sent none} */
    public static @Nullable X509Certificate certificateOf(ChannelHandlerContext context) {
        SslHandler handler = context.pipeline().get(SslHandler.class);
        return handler == null ? null : certificateOf(handler.engine().getSession());
    }

    static @Nullable X509Certificate certificateOf(SSLSession session) {
        try {
            Certificate[] shown = session.getPeerCertificates();
            return shown.length > 0 && shown[0] instanceof X509Certificate first ? first : null;
        } catch (SSLPeerUnverifiedException e) {
            return null; // a server that requires none
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // later handlers are notified after the handshake
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent done)) {
            context.fireUserEventTriggered(event);
            return;
        }
        SslHandler handler = context.pipeline().get(SslHandler.class);
        String problem = done.isSuccess() ? check.apply(handler.engine().getSession()) : "";
        if (!done.isSuccess()) {
            refuse(context, done.cause());
        } else if (!problem.isEmpty()) {
            refuse(context, new CertificateException(problem));
        } else {
            open = true;
            context.fireChannelActive();
        }
    }

    /** The first data may arrive together with the end of a handshake whose peer is refused. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (open) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /** On an established connection the cause is invalid TLS data or an alert of the peer. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        refuse(context, cause);
    }

    private void refuse(ChannelHandlerContext context, Throwable cause) {
        if (!refused && !open) {
            refused = true;
            onRefusal.accept("TLS failed: " + TlsFailures.describe(cause));
        }
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (open) {
            context.fireChannelInactive();
        } else if (!refused) {
            refused = true;
            onRefusal.accept("the connection was closed during the TLS handshake");
        }
    }
}
