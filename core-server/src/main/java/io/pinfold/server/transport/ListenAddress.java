package io.pinfold.server.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * Where clients are to be served. Immutable.
 *
 * @param address the local address and port
 * @param tls how TLS is spoken there; null for not at all
 * @param isTlsOptional whether clients without TLS are served as well; the first byte of a client tells
 */
public record ListenAddress(
        InetSocketAddress address, @Nullable TlsConfig tls, boolean isTlsOptional) {
    /**
     * {@return the same at another port; blocks if the host is a name}
     *
     * @param host the only address to listen on, if this one stands for all addresses; empty for no such rule
     */
    ListenAddress at(String host, int port) throws UnknownHostException {
        InetAddress own = address.getAddress();
        InetAddress local = host.isEmpty() || !own.isAnyLocalAddress() ? own : InetAddress.getByName(host);
        return new ListenAddress(new InetSocketAddress(local, port), tls, isTlsOptional);
    }

    /**
     * Opens a port for clients or other servers. Blocks.
     *
     * @param served who is served there, for the message
     * @throws IOException if the address cannot be used; the message says what to do instead of the operating system's words
     */
    static Channel bind(ServerBootstrap bootstrap, InetSocketAddress address, String served) throws IOException {
        ChannelFuture bound =
                bootstrap.option(ChannelOption.SO_REUSEADDR, true).bind(address).awaitUninterruptibly();
        if (bound.isSuccess()) {
            return bound.channel();
        }
        String reason = SocketFailures.explainBind(bound.cause());
        throw new IOException(served + " cannot be served on " + text(address) + ": " + reason, bound.cause());
    }

    /** {@return an address for messages} */
    public static String text(@Nullable InetSocketAddress address) {
        return address == null ? "none" : address.getHostString() + ":" + address.getPort();
    }
}
