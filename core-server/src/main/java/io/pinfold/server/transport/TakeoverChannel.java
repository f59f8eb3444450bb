package io.pinfold.server.transport;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.move.TakeoverNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets servers that will be members of one ensemble talk before they are: one line asks, one line answers. Uses the addresses and the
 * security of the later links between members. Thread-safe.
 */
public final class TakeoverChannel implements TakeoverNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(TakeoverChannel.class);
    private static final int MOST_BYTES = 1 << 16;
    private static final int MOST_CALLERS = 16;
    private static final int CONNECT_MILLIS = 5_000;
    /** Callers say something more often than this. */
    private static final int SILENCE_MILLIS = 10_000;
    /** Stands for the end of a connection in a queue of lines. */
    private static final String END = "";
    /** Stands for the moment from which on both ends can talk. */
    private static final String READY = "ready";

    private final NodeLoop node;
    private final PeerSecurity security;
    private final List<String> hosts;
    private final ChannelGroup sockets;

    /**
     * Listens to nobody yet.
     *
     * @param security what both ends show each other; closed with this
     * @param hosts those of all servers, of which a caller's certificate has to name one
     */
    public TakeoverChannel(NodeLoop node, PeerSecurity security, List<String> hosts) {
        this.node = node;
        this.security = security;
        this.hosts = List.copyOf(hosts);
        this.sockets = new DefaultChannelGroup(node.loop());
        if (security.accepting() != null) {
            node.every(ClientAcceptor.KEY_SECONDS, security::refresh);
        }
    }

    /** Any thread but the node loop. */
    @Override
    public void listen(InetSocketAddress address, Supplier<Callee> callee) throws IOException {
        ServerBootstrap bootstrap = node.newPort(node.group()).childHandler(initializer(null, callee));
        sockets.add(ListenAddress.bind(bootstrap, address, "Other servers"));
    }

    /** Blocks for fifteen seconds at most. */
    @Override
    public Call call(ClusterMember member) throws IOException {
        InetSocketAddress to = new InetSocketAddress(member.host(), member.peerPort());
        ChannelFuture connected =
                node.connect(to, CONNECT_MILLIS, initializer(to, null)).awaitUninterruptibly();
        if (!connected.isSuccess()) {
            throw new IOException(String.valueOf(connected.cause().getMessage()), connected.cause());
        }
        Lines lines = connected.channel().pipeline().get(Lines.class);
        if (lines == null) {
            throw new IOException("it closed the connection");
        }
        OutgoingCall call = new OutgoingCall(lines, connected.channel());
        boolean isReady = false;
        try {
            call.await(SILENCE_MILLIS);
            isReady = true;
            return call;
        } finally {
            if (!isReady) {
                call.close();
            }
        }
    }

    private ChannelInitializer<Channel> initializer(@Nullable InetSocketAddress to, @Nullable Supplier<Callee> callee) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                if (callee != null && sockets.size() > MOST_CALLERS) {
                    channel.close();
                    return;
                }
                sockets.add(channel);
                Lines lines = new Lines(callee);
                security.guard(channel, to, lines::refused, keys -> lines.keys = keys);
                channel.pipeline().addLast(new LengthFieldBasedFrameDecoder(MOST_BYTES, 0, 4, 0, 4), lines);
            }
        };
    }

    @Override
    public void close() {
        sockets.close().awaitUninterruptibly();
        security.close();
    }

    /** A connection to another server. Confined to one thread. */
    private record OutgoingCall(Lines lines, Channel channel) implements Call {

        @Override
        public String ask(String line, long timeoutMillis) throws IOException {
            lines.say(line, channel);
            return await(timeoutMillis);
        }

        private String await(long timeoutMillis) throws IOException {
            String line = lines.next(timeoutMillis);
            if (line == null) {
                throw new IOException("it did not answer within " + timeoutMillis + " ms");
            } else if (line.equals(END)) {
                throw new IOException(lines.reason);
            }
            return line;
        }

        @Override
        public void close() {
            channel.close();
        }
    }

    /** One end of a connection. */
    private final class Lines extends SimpleChannelInboundHandler<ByteBuf> {
        private final @Nullable Supplier<Callee> callee;
        private final BlockingQueue<String> received = new ArrayBlockingQueue<>(8);
        private volatile @Nullable PeerLinkKeys keys;
        private volatile String reason = "it closed the connection; perhaps it does not follow ZooKeeper any more";

        Lines(@Nullable Supplier<Callee> callee) {
            this.callee = callee;
        }

        void refused(String why) {
            reason = why;
            LOG.warn("takeover-refused reason={}", why);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            PeerSecurity.HostProof proof = security.hostProof(context);
            Supplier<Callee> called = callee;
            if (called == null) {
                received.add(READY);
            } else if (proof != null && hosts.stream().noneMatch(proof.names())) {
                refused("the " + proof.what() + " of " + context.channel().remoteAddress() + " is not one of a member");
                context.close();
            } else if (!node.tryBeside(() -> serve(called, context.channel()))) {
                context.close();
            }
        }

        private void serve(Supplier<Callee> called, Channel channel) {
            try (Callee answering = called.get()) {
                String line = next(SILENCE_MILLIS);
                while (line != null && !line.equals(END)) {
                    say(answering.answer(line), channel);
                    line = next(SILENCE_MILLIS);
                }
                channel.close();
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
            PeerLinkKeys agreed = keys;
            byte[] bytes = ByteBufUtil.getBytes(frame);
            String line = new String(agreed == null ? bytes : agreed.open(bytes), UTF_8);
            if (line.isEmpty() || !received.offer(line)) {
                context.close();
            }
        }

        void say(String line, Channel channel) {
            PeerLinkKeys agreed = keys;
            byte[] bytes = line.getBytes(UTF_8);
            byte[] sealed = agreed == null ? bytes : agreed.seal(bytes);
            channel.writeAndFlush(
                    Unpooled.wrappedBuffer(Unpooled.copyInt(sealed.length), Unpooled.wrappedBuffer(sealed)));
        }

        /** {@return the next line; null if none comes in time} */
        @Nullable
        String next(long timeoutMillis) {
            try {
                return received.poll(timeoutMillis, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return null;
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end();
        }

        /** Also ends connections whose ends never came to talk. */
        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            end();
        }

        private void end() {
            if (!received.offer(END)) {
                received.clear();
                received.add(END);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            reason = String.valueOf(cause.getMessage());
            context.close();
        }
    }
}
