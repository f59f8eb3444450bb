package io.pinfold.client.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.pinfold.tls.TlsConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The reason for a failed connection reaches the log and exceptions, so it does not quote what the other side has sent. */
@Tag("slow")
class UnparsedInputTest {
    private static final byte[] PLAINTEXT = "HTTP/1.1 400 super:secret\r\n\r\n".getBytes(US_ASCII);
    private static final String REASON =
            "disconnected: TLS failed: not an SSL/TLS record; does the other side use TLS?";

    private final RecordedEvents events = new RecordedEvents();

    @Test
    void plaintextAnswerToATlsHandshakeIsNotQuoted() throws Exception {
        NettyEnvironment environment = new NettyEnvironment(null, TlsConfig.defaults());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            environment.execute(() -> environment.connect("127.0.0.1", server.getLocalPort(), events));
            try (Socket accepted = server.accept()) {
                accepted.getOutputStream().write(PLAINTEXT);

                assertEquals("securing", events.next());
                assertEquals(REASON, events.next());
            }
        } finally {
            environment.close();
        }
    }

    /** Without the handler that reports failed handshakes, the failure takes the path of an established connection. */
    @Test
    void plaintextOnAnEstablishedConnectionIsNotQuoted() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        NettyConnection connection = new NettyConnection(events);
        EmbeddedChannel channel = new EmbeddedChannel(
                connection.firstBytes(), new SslHandler(engine), connection.alerts(), new Closing(), connection);

        channel.writeInbound(Unpooled.wrappedBuffer(PLAINTEXT));
        channel.finishAndReleaseAll();

        assertEquals("securing", events.next());
        assertEquals(REASON, events.next());
    }

    private static final class Closing extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }
}
