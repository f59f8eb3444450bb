package io.pinfold.server.learner;

import io.pinfold.server.migration.TakeoverFile;
import java.io.IOException;

/**
 * A server that follows the old ensemble and takes part in a takeover. The steps come in the order of the methods. Each throws if it
 * fails, with a reason for the operator.
 */
public interface TakeoverParticipant {
    /**
     * Where a server stands still.
     *
     * @param zxid the last change that it applied, which is on its disk with all before it
     * @param digest of its tree
     */
    record Position(long zxid, long digest) {}

    /** {@return the number of the server} */
    int id();

    /** Refuses if the server could not take over. {@return the incarnation of its data directory} */
    long prepare() throws IOException;

    /**
     * Keeps new requests of clients from the old ensemble, and waits until that has decided the others.
     *
     * @param mark a session that does not exist; the server stands still as soon as the old ensemble closes it
     */
    void hold(long mark, long timeoutMillis) throws IOException;

    /** Waits until the server stands still. {@return where; the same again for each call until {@link #release}} */
    Position stop(long timeoutMillis) throws IOException;

    /** Makes the server a member of the new ensemble, for good. */
    void begin(long zxid, TakeoverFile.Founding founding) throws IOException;

    /** Lets everything go on as before the takeover, unless the server began. */
    void release();
}
