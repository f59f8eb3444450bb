package io.pinfold.server.transport;

import io.netty.util.concurrent.ScheduledFuture;
import io.pinfold.server.engine.SaslStep;
import io.pinfold.server.kerberos.KerberosLogin;
import io.pinfold.server.kerberos.KerberosService;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's login by SASL. DIGEST-MD5 is answered at once. Kerberos may read and write files, so other threads prepare each answer before the
 * engine gets the request; until then the client's later requests wait. Confined to the node loop.
 */
final class SaslLogin {
    /** Between the frame's length and the operation's number. */
    private static final int OPERATION_AT = 4;

    private static final int HEADER_BYTES = 8;
    /** Well above the tickets of users with a thousand groups. */
    private static final int LONGEST_TOKEN = 128 * 1024;

    private static final int STEP_SECONDS = 20;

    private final NodeLoop node;
    private final LoginOptions options;
    private final Consumer<byte @Nullable []> ready;
    private @Nullable DigestMd5Server digest;
    private @Nullable KerberosLogin kerberos;
    /** The request whose answer is being prepared; null for none. */
    private byte @Nullable [] preparing;

    private @Nullable ScheduledFuture<?> deadline;
    /** What the engine is going to ask for. */
    private @Nullable SaslStep prepared;

    /** @param ready gets a request when its answer is prepared, or null when that takes too long */
    SaslLogin(NodeLoop node, LoginOptions options, Consumer<byte @Nullable []> ready) {
        this.ready = ready;
        this.node = node;
        this.options = options;
    }

    /** {@return whether requests have to wait} */
    boolean isPreparing() {
        return preparing != null;
    }

    /** {@return how much memory waits for other threads} */
    int heldBytes() {
        return preparing == null ? 0 : preparing.length;
    }

    /** Takes the next step. {@return what to say to the client, and who it is once that is known} */
    SaslStep step(byte[] token) {
        SaslStep known = prepared;
        if (known != null) {
            prepared = null;
            return known;
        }
        if (digest == null) {
            digest = new DigestMd5Server(options);
        }
        return digest.step(token);
    }

    /**
     * Prepares the answer to a request if it is a step with Kerberos, whose first token is never empty, unlike that of DIGEST-MD5.
     *
     * @param client who sent it, for the log
     * @return whether it is such a step
     * @throws MalformedFrameException if it is one that no client sends
     */
    boolean prepares(Object client, byte[] bytes, int offset, int length) throws MalformedFrameException {
        KerberosService service = options.kerberos();
        if (service == null || digest != null || !isSasl(bytes, offset, length)) {
            return false;
        }
        JuteReader in = new JuteReader();
        in.reset(bytes, offset + HEADER_BYTES, offset + length);
        byte[] token = RequestCodec.read(OpCode.SASL, in) instanceof Request.Sasl sasl ? sasl.token() : new byte[0];
        if (kerberos == null && token.length == 0) {
            return false;
        }
        if (token.length > LONGEST_TOKEN) {
            throw new MalformedFrameException(
                    "a SASL token of " + token.length + " bytes, where at most " + LONGEST_TOKEN + " are allowed");
        }
        if (prepared != null) {
            throw new MalformedFrameException("a SASL token before the answer to the last one");
        }
        KerberosLogin login = kerberos == null ? service.begin(options::ownerOf) : kerberos;
        kerberos = login;
        byte[] frame = Arrays.copyOfRange(bytes, offset, offset + length);
        preparing = frame;
        deadline = node.loop().schedule(() -> end(null), STEP_SECONDS, TimeUnit.SECONDS);
        login.step(client.toString(), token).whenCompleteAsync((step, failure) -> end(step), node.loop());
        return true;
    }

    /** The first end of a step counts: its answer, or null when that took too long. */
    private void end(@Nullable SaslStep step) {
        byte[] frame = preparing;
        if (frame != null) {
            preparing = null;
            prepared = step;
            if (deadline != null) {
                deadline.cancel(false);
            }
            ready.accept(step == null ? null : frame);
        }
    }

    private static boolean isSasl(byte[] bytes, int offset, int length) {
        int at = offset + OPERATION_AT;
        return length >= HEADER_BYTES
                && (bytes[at] | bytes[at + 1] | bytes[at + 2]) == 0
                && bytes[at + 3] == OpCode.SASL.number();
    }
}
