package io.pinfold.tls.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the real exceptions of Netty and the JDK, so that it notices when their messages change. */
@Tag("slow")
class TlsFailuresTest {
    @Test
    void requestWithoutTlsIsNotQuoted() throws IOException {
        assertEquals(
                List.of("TLS failed: not an SSL/TLS record; does the other side use TLS?"),
                refusalsOf("GET / HTTP/1.1\r\nAuthorization: digest super:secret\r\n\r\n"));
    }

    @Test
    void invalidServerNameIsNotQuoted() throws IOException, GeneralSecurityException {
        SSLEngine client = SSLContext.getDefault().createSSLEngine("super.secret.example", 1);
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);

        assertEquals(
                List.of("TLS failed: the client's server name indication is not a valid host name"),
                refusalsOf(ISO_8859_1.decode(hello.flip()).toString().replace("super.secret", "super:secret")));
    }

    @Test
    void otherFailureKeepsTheMessageOfItsCause() {
        assertEquals("no cipher suites", TlsFailures.describe(new IOException(new IOException("no cipher suites"))));
    }

    private static List<String> refusalsOf(String input) throws IOException {
        Path identity = OwnCertificateTest.FILES.resolve("sec1.pem");
        List<String> refusals = new ArrayList<>();
        try (ReloadingSslContext keys =
                ReloadingSslContext.forServer(TlsConfig.defaults().withIdentity(identity, identity))) {
            EmbeddedChannel server = new EmbeddedChannel(
                    new SslHandler(keys.newEngine(ByteBufAllocator.DEFAULT)), new TlsReadyHandler(refusals::add));
            server.writeInbound(Unpooled.copiedBuffer(input, ISO_8859_1));
            server.finishAndReleaseAll();
        }
        return refusals;
    }
}
