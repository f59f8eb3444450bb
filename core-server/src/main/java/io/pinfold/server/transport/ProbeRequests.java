package io.pinfold.server.transport;

import io.pinfold.server.consensus.ProbeResult;
import io.pinfold.server.consensus.ProbeResult.Outcome;
import io.pinfold.server.engine.PeerLink;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MalformedFrameException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The frames of one link with which the leader asks a voter to run its {@link AddressProber}. A request names only a server ID, so a
 * member connects only to addresses that it already knows. Confined to the node loop.
 */
final class ProbeRequests {
    /** The first bytes of the two frames, which follow those of {@link PeerHandler}. */
    private static final byte REQUEST = 67;

    private static final byte RESULT = 68;

    private final PeerLink link;
    private final BiConsumer<Integer, Consumer<ProbeResult>> prober;
    private final Map<Integer, Consumer<ProbeResult>> pending = new HashMap<>();
    private int lastRequest;

    ProbeRequests(PeerLink link, BiConsumer<Integer, Consumer<ProbeResult>> prober) {
        this.link = link;
        this.prober = prober;
    }

    static boolean handles(byte type) {
        return type == REQUEST || type == RESULT;
    }

    /** Asks the peer to probe a member. There is no result if the link breaks first. */
    void ask(int member, Consumer<ProbeResult> onResult) {
        pending.put(++lastRequest, onResult);
        JuteWriter out = frame(REQUEST, lastRequest);
        out.writeInt(member);
        link.send(out.array(), out.size());
    }

    void onFrame(JuteReader in) {
        try {
            boolean isRequest = in.readByte() == REQUEST;
            int request = in.readInt();
            if (isRequest) {
                prober.accept(in.readInt(), result -> answer(request, result));
            } else {
                onResult(request, in.readByte(), in.readText());
            }
        } catch (MalformedFrameException e) {
            link.close("malformed frame: " + e.getMessage());
        }
    }

    @SuppressWarnings("EnumOrdinal") // ProbeRequestsTest pins the bytes
    private void answer(int request, ProbeResult result) {
        JuteWriter out = frame(RESULT, request);
        out.writeByte(result.outcome().ordinal());
        out.writeString(result.problem());
        link.send(out.array(), out.size());
    }

    private void onResult(int request, int outcome, String problem) throws MalformedFrameException {
        Consumer<ProbeResult> onResult = pending.remove(request);
        Outcome[] outcomes = Outcome.values();
        if (onResult == null || outcome < 0 || outcome >= outcomes.length) {
            throw new MalformedFrameException("an unexpected result of a probe");
        }
        onResult.accept(new ProbeResult(outcomes[outcome], problem));
    }

    private static JuteWriter frame(byte type, int request) {
        JuteWriter out = new JuteWriter(64);
        out.writeByte(type);
        out.writeInt(request);
        return out;
    }
}
