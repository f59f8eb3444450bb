package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.function.BooleanSupplier;

/**
 * Waits for the first byte of a connection, which tells whether it speaks TLS, and makes way for what follows from that. Those
 * behind hear of the connection only then. Confined to the loop of the socket.
 *
 * <p>A record of TLS that begins a handshake has the type 22. As the first byte of a length that would be 369 MB, and it is no letter
 * of a word of operators, either.
 */
final class OptionalTlsHandler extends HandshakeStep {
    private static final int TLS_HANDSHAKE = 22;
    private static final int FIRST_BYTE_SECONDS = 10;

    private final ChannelHandler tls;
    private final BooleanSupplier admitsTls;

    /** @param admitsTls says whether there is room for another TLS connection, and reports a refusal itself */
    OptionalTlsHandler(ChannelHandler tls, BooleanSupplier admitsTls) {
        super("TLS", FIRST_BYTE_SECONDS, reason -> {}); // a silent connection is not worth a log line
        this.tls = tls;
        this.admitsTls = admitsTls;
    }

    @Override
    void receive(ChannelHandlerContext context, ByteBuf in) {
        if (in.getByte(in.readerIndex()) == TLS_HANDSHAKE) {
            if (!admitsTls.getAsBoolean()) {
                refuse(context, "there are too many TLS connections");
                return;
            }
            context.pipeline().addAfter(context.name(), "tls", tls);
        }
        succeed(context);
    }
}
