package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.transport.PeerHandshakeFrame.Refusal;
import io.pinfold.wire.FrameDecoder;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * Asks who answers on one connection, after the security handshake. An ordinary greeting could displace the working link, so this one is
 * from and to member 0. A member refuses it, names its server ID, and keeps its links. Confined to the node loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each failure ends the connection, and handlerRemoved reports that
final class ProbeHandler extends SimpleChannelInboundHandler<ByteBuf> {
    /** Members compare these words, so they must not change. */
    private static final String ANSWER = "it looks for member 0, but this is member ";

    private static final String NO_MEMBER = "what answers there is not the peer port of a running member";
    private static final int TIMEOUT_SECONDS = 5;

    private final FrameDecoder frames = new FrameDecoder(FrameLimits.MAX_HANDSHAKE);
    private final ClusterMember expected;
    private final long process;
    private final PeerSecurity security;
    private final CompletableFuture<String> error;

    /**
     * @param process the process that has to answer; 0 if only the server ID can be compared
     * @param error completed with the reason why the expected member does not answer, or with an empty one if it does
     */
    ProbeHandler(ClusterMember expected, long process, PeerSecurity security, CompletableFuture<String> error) {
        this.expected = expected;
        this.process = process;
        this.security = security;
        this.error = error;
    }

    /** {@return what a member answers to a probe} */
    static Refusal answer(int member, long process) {
        return new Refusal(ANSWER + member, false, false, process);
    }

    /** {@return the reason of a failure, which is never empty} */
    static String reasonOf(Throwable cause) {
        String message = cause.getMessage();
        return message == null || message.isEmpty() ? cause.toString() : message;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        PeerSecurity.HostProof proof = security.hostProof(ctx);
        if (proof != null && !proof.names().test(expected.host())) {
            finish(ctx, "its " + proof.what() + " does not name " + expected.host());
            return;
        }
        Runnable timeout = () -> finish(ctx, "there is no answer within " + TIMEOUT_SECONDS + " s");
        ctx.executor().schedule(timeout, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        JuteWriter out = new JuteWriter(64);
        new PeerHandshakeFrame.Probe().write(out);
        CRC32C checksum = new CRC32C();
        checksum.update(out.array(), 0, out.size());
        ctx.writeAndFlush(Unpooled.buffer()
                .writeInt(PeerHandler.CHECKSUM_BYTES + out.size())
                .writeInt((int) checksum.getValue())
                .writeBytes(out.array(), 0, out.size()));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, ByteBuf in) {
        byte[] received = ByteBufUtil.getBytes(in);
        try {
            frames.accept(received, 0, received.length, (bytes, offset, length) -> {
                finish(ctx, errorIn(new JuteReader().reset(bytes, offset, offset + length)));
                return false;
            });
        } catch (MalformedFrameException e) {
            finish(ctx, NO_MEMBER);
        }
    }

    private String errorIn(JuteReader frame) {
        try {
            frame.readInt(); // the checksum; a damaged answer differs from the expected one anyway
            if (!(PeerHandshakeFrame.read(frame) instanceof Refusal answer)
                    || !answer.reason().matches(ANSWER + "\\d+")) {
                return NO_MEMBER;
            }
            if (!answer.reason().equals(ANSWER + expected.id())) {
                return "member " + answer.reason().substring(ANSWER.length()) + " answers there";
            }
            return process == 0 || process == answer.process()
                    ? ""
                    : "another server with the same server ID answers there, perhaps one of another ensemble";
        } catch (MalformedFrameException e) {
            return NO_MEMBER; // the leader reports this with the address
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        finish(ctx, reasonOf(cause));
    }

    /** Unlike {@code channelInactive}, no handler of the security handshake can withhold this call. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        error.complete("the connection ended without an answer");
    }

    private void finish(ChannelHandlerContext ctx, String reason) {
        if (error.complete(reason)) {
            ctx.close();
        }
    }
}
