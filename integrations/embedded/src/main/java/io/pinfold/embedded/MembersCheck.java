package io.pinfold.embedded;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out for an instance that is no member whether the ensemble can spare one: each member has to give it a session of its own,
 * which only members with a leader do. Once that was so, it is not asked again. Thread-safe: guarded by a lock.
 */
final class MembersCheck implements AutoCloseable {
    private static final String SPARE = "whether one more member may stop";

    private final List<InstanceAddress> members;
    private final Function<String, PinfoldClient> connect;
    private final ReentrantLock guard = new ReentrantLock();
    /** One for each member, from the first question to the end of the check. */
    private @Nullable List<PinfoldClient> clients;

    private Verdict last = new Checklist(SPARE).verdict();
    private boolean isClosed;

    /**
     * Asks nothing yet.
     *
     * @param members the members
     * @param connect makes a client that knows only this address
     */
    MembersCheck(List<InstanceAddress> members, Function<String, PinfoldClient> connect) {
        this.members = members;
        this.connect = connect;
    }

    /** {@return good if a majority is left when one more member stops} Does not wait for answers: ask again. */
    Verdict verdict() {
        Verdict found;
        guard.lock();
        try {
            if (!last.isGood() && !isClosed) {
                last = check();
            }
            found = last;
        } finally {
            guard.unlock();
        }
        if (found.isGood()) {
            close();
        }
        return found;
    }

    private Verdict check() {
        if (clients == null) {
            clients = members.stream()
                    .map(member -> connect.apply(member.forClients()))
                    .toList();
        }
        List<InstanceAddress> silent = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            if (clients.get(i).sessionState() != SessionState.CONNECTED) {
                silent.add(members.get(i));
            }
        }
        Checklist checklist = new Checklist(SPARE);
        int needed = Math.min(members.size(), members.size() / 2 + 2);
        if (members.size() - silent.size() >= needed) {
            checklist.good(SPARE);
        } else {
            checklist.unknown(
                    SPARE,
                    "this instance is not a member, and the members " + silent + " do not serve it: start them, or"
                            + " correct the address of this instance if it should be one of them");
        }
        return checklist.verdict();
    }

    @Override
    public void close() {
        List<PinfoldClient> open;
        guard.lock();
        try {
            isClosed = true;
            open = clients;
            clients = null;
        } finally {
            guard.unlock();
        }
        if (open != null) {
            open.forEach(PinfoldClient::close);
        }
    }
}
