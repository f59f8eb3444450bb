package io.pinfold.backup;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Finding;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.shell.Connector;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A session that shows whether the files of a member are up to date. An ensemble decides all changes in one order. So files that have the
 * beginning of this session also have everything that was decided before. Confined to one thread.
 */
final class WitnessSession implements AutoCloseable {
    /** The check that it answers. */
    static final String CHECK = "whether the files have the latest changes";

    private final Connector connector;
    private @Nullable PinfoldClient client;
    private @Nullable Finding<Long> id;

    WitnessSession(Connector connector) {
        this.connector = connector;
    }

    /** {@return whether it was asked for, so that files which are opened from now on should have it} */
    boolean isBegun() {
        return id != null;
    }

    /** {@return the id, or why there is no session} */
    Finding<Long> id() {
        Finding<Long> known = id;
        if (known == null) {
            known = open();
            id = known;
        }
        return known;
    }

    /** {@return the client that has the session; fails if there is none} */
    PinfoldClient client() {
        PinfoldClient known = client;
        if (known == null) {
            known = connector.connectForLongRequests("backup");
            client = known;
            id = Finding.known(known.session().id(), Instant.now());
        }
        return known;
    }

    private Finding<Long> open() {
        try {
            return Finding.known(client().session().id(), Instant.now());
        } catch (PinfoldException e) {
            return Finding.unknown("the ensemble at " + connector.servers() + " cannot be asked (" + e.getMessage()
                    + "); name it with --connect");
        }
    }

    /** {@return whether the files have the beginning of the session; also true if there is none that they could have} */
    boolean isIn(ReadOnlyStorage storage) throws IOException {
        long session = id().either(id -> id, reason -> 0L);
        return session == 0 || DataDirectory.hasSession(storage, session);
    }

    /** Answers the check for files that have the session, if there is one. */
    void answer(Checklist checks) {
        String reason = id().either(id -> "", why -> why);
        if (reason.isEmpty()) {
            checks.good(CHECK);
        } else {
            checks.unknown(CHECK, reason);
        }
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
