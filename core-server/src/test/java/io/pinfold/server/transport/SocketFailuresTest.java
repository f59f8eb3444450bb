package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Provokes each failure on a real socket, so that a new wording of the JDK or of Netty is noticed. The long tier repeats this on NIO. */
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class SocketFailuresTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final SocketTransport transport = SocketTransport.ofThisMachine();
    private final EventLoopGroup loop = transport.loops().apply(1, Executors.defaultThreadFactory());
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

    @AfterEach
    void stop() {
        var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void portInUseGetsAdvice() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, LOOPBACK)) {
            assertEquals(
                    "another program uses this port; end it, or choose another port",
                    adviceFor(new InetSocketAddress(LOOPBACK, other.getLocalPort())));
        }
    }

    @Test
    void addressOfNoInterfaceGetsAdvice() {
        assertEquals(
                "this machine does not have this address; correct it",
                adviceFor(new InetSocketAddress("192.0.2.1", 0)));
    }

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void privilegedPortGetsAdvice(boolean hasNativeAccess) throws Exception {
        Path firstFreePort = Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start");
        assumeTrue(Integer.parseInt(Files.readAllLines(firstFreePort).getFirst()) > 1, "every user may open port 1");
        List<String> withoutPrivilege = System.getProperty("user.name").equals("root")
                ? List.of("setpriv", "--bounding-set=-net_bind_service")
                : List.of();

        assertEquals(
                "this user may not open this port; choose one above 1023\n",
                PlainJvm.outputOf(withoutPrivilege, hasNativeAccess, PrivilegedPort.class));
    }

    @Test
    void resetIsNotATimeout() throws Exception {
        try (ServerSocket peer = new ServerSocket(0, 1, LOOPBACK)) {
            connect(peer);
            try (Socket accepted = peer.accept()) {
                accepted.setSoLinger(true, 0);
            }

            assertFalse(SocketFailures.isTimeout(assertInstanceOf(IOException.class, failure.get())));
        }
    }

    @Test
    @Tag("slow")
    void peerThatTakesNoDataIsATimeout() throws Exception {
        assumeTrue(transport.clientChannel() == EpollSocketChannel.class, "only epoll can shorten the timeout");
        try (ServerSocket peer = new ServerSocket(0, 1, LOOPBACK)) {
            Channel channel = connect(peer);
            channel.config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, 100);
            var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[32 << 20]))
                    .addListener(written -> failure.complete(written.cause()));

            assertTrue(SocketFailures.isTimeout(assertInstanceOf(IOException.class, failure.get())));
        }
    }

    private Channel connect(ServerSocket peer) throws InterruptedException {
        return new Bootstrap()
                .group(loop)
                .channel(transport.clientChannel())
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        failure.complete(cause);
                    }
                })
                .connect(peer.getLocalSocketAddress())
                .sync()
                .channel();
    }

    private String adviceFor(InetSocketAddress address) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loop)
                .channel(transport.serverChannel())
                .childHandler(new ChannelInboundHandlerAdapter());
        return SocketFailures.explainBind(
                assertThrows(IOException.class, () -> ListenAddress.bind(bootstrap, address, "Clients"))
                        .getCause());
    }

    static final class PrivilegedPort {
        static void main() {
            SocketFailuresTest test = new SocketFailuresTest();
            try {
                IO.println(test.adviceFor(new InetSocketAddress(LOOPBACK, 1)));
            } finally {
                test.stop();
            }
        }
    }
}
