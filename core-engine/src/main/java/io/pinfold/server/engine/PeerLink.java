package io.pinfold.server.engine;

import io.pinfold.server.consensus.ProbeResult;
import java.util.function.Consumer;

/** A link to a peer, implemented by the transport. Confined to the node loop. */
public interface PeerLink {
    /** Sends a frame, in the order of the calls. The engine reuses the array when this returns. */
    void send(byte[] bytes, int length);

    /** Transmits the frames of this turn now, instead of after the replies to clients. */
    default void flush() {}

    /** {@return whether the peer answers probes of the link, which a ZooKeeper leader does not} */
    default boolean hasFlowControl() {
        return false;
    }

    /** {@return whether the peer reads the reports of what this member has lent to its clients} */
    default boolean readsLoans() {
        return false;
    }

    /**
     * Probes the peer addresses of a member: from here if that member is the peer, and otherwise from the peer.
     *
     * @param onResult is called once, unless this link breaks first
     * @return false if that end cannot probe
     */
    default boolean probeAddress(int member, Consumer<ProbeResult> onResult) {
        return false;
    }

    /** Closes the link; another one may follow. */
    void close(String reason);
}
