package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Both ends of a link between peers show that they know the secret, before anything else is read. Each sends a few bytes of its
 * own making, then a MAC over the bytes of both; whoever is behind this hears of the link when that is done. Confined to the node
 * loop.
 */
final class PeerAuthenticator extends HandshakeStep {
    /** "PNFS". */
    private static final byte[] MAGIC = {0x50, 0x4e, 0x46, 0x53};

    private static final int TIMEOUT_SECONDS = 5;

    private final byte[] secret;
    private final boolean dialled;
    private final Consumer<PeerLinkKeys> onProof;
    private final byte[] nonce = new byte[PeerLinkKeys.NONCE_BYTES];
    private @Nullable PeerLinkKeys keys;

    /** Tells either of a refusal or of what was agreed, once. */
    PeerAuthenticator(byte[] secret, boolean dialled, Consumer<String> onRefusal, Consumer<PeerLinkKeys> onProof) {
        super("the same secret", TIMEOUT_SECONDS, onRefusal);
        this.secret = secret;
        this.dialled = dialled;
        this.onProof = onProof;
        new SecureRandom().nextBytes(nonce);
    }

    @Override
    void begin(ChannelHandlerContext ctx) {
        ctx.writeAndFlush(Unpooled.wrappedBuffer(MAGIC, nonce));
    }

    @Override
    void receive(ChannelHandlerContext ctx, ByteBuf in) {
        if (keys == null && in.isReadable(MAGIC.length + PeerLinkKeys.NONCE_BYTES)) {
            if (!Arrays.equals(take(in, MAGIC.length), MAGIC)) {
                refuse(ctx, "it has no secret, or is not a Pinfold server");
                return;
            }
            byte[] others = take(in, PeerLinkKeys.NONCE_BYTES);
            keys = dialled ? new PeerLinkKeys(secret, nonce, others) : new PeerLinkKeys(secret, others, nonce);
            ctx.writeAndFlush(Unpooled.wrappedBuffer(keys.proof(dialled)));
        } else if (keys != null && in.isReadable(PeerLinkKeys.PROOF_BYTES)) {
            if (MessageDigest.isEqual(take(in, PeerLinkKeys.PROOF_BYTES), keys.proof(!dialled))) {
                onProof.accept(keys);
                succeed(ctx);
            } else {
                refuse(ctx, "it has a different secret");
            }
        }
    }

    private static byte[] take(ByteBuf in, int count) {
        return ByteBufUtil.getBytes(in.readSlice(count));
    }
}
