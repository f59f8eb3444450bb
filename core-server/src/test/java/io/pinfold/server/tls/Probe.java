package io.pinfold.server.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.Queue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/** A TLS client in memory that sends one request as soon as its side of the handshake is complete. */
public final class Probe {
    private final SslHandler tls;
    private final EmbeddedChannel channel;

    public Probe(SSLContext keys, String protocol, String request) {
        SSLEngine engine = keys.createSSLEngine();
        engine.setUseClientMode(true);
        engine.setEnabledProtocols(new String[] {protocol});
        tls = new SslHandler(engine);
        tls.setHandshakeTimeoutMillis(0);
        channel = new EmbeddedChannel(tls);
        var _ = channel.writeAndFlush(Unpooled.copiedBuffer(request, US_ASCII));
    }

    /** {@return all that a server answers if the probe ends its output right after the request, as ncat does} */
    public String ask(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            byte[] buffer = new byte[16_384];
            for (int length = 0; length >= 0; length = socket.getInputStream().read(buffer)) {
                receive(Arrays.copyOf(buffer, length));
                if (!socket.isOutputShutdown()) {
                    socket.getOutputStream().write(takeOutput());
                    if (tls.handshakeFuture().isDone()) {
                        socket.shutdownOutput();
                    }
                }
            }
        }
        return new String(drain(channel.inboundMessages()), US_ASCII);
    }

    void receive(byte[] bytes) {
        if (bytes.length > 0) {
            channel.writeInbound(Unpooled.wrappedBuffer(bytes));
        }
    }

    byte[] takeOutput() {
        return drain(channel.outboundMessages());
    }

    static byte[] drain(Queue<Object> messages) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        while (messages.poll() instanceof ByteBuf bytes) {
            all.writeBytes(ByteBufUtil.getBytes(bytes));
            bytes.release();
        }
        return all.toByteArray();
    }
}
