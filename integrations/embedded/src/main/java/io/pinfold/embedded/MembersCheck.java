package io.pinfold.embedded;

import io.pinfold.NoAuthException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out for an instance that is no member whether the ensemble can spare one: each voter of the stored membership has to give
 * it a session of its own, which only members with a leader do, and none of the voters may be this instance. If an ACL hides the
 * membership, the configured members count instead. Once the ensemble could spare one, it is not asked again.
 *
 * <p>Thread-safe: guarded by a lock.
 */
final class MembersCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembersCheck.class);
    private static final String SPARE = "whether one more member may stop";

    private final List<InstanceAddress> members;
    private final Predicate<InstanceAddress> isSelf;
    private final Function<String, PinfoldClient> connect;
    private final ReentrantLock guard = new ReentrantLock();
    /** One for each member, from the first question to the end of the check. */
    private final Map<InstanceAddress, PinfoldClient> clients = new HashMap<>();

    private final Map<InstanceAddress, CompletableFuture<StoredVoters>> reads = new HashMap<>();
    private @Nullable StoredVoters stored;
    private String whyUnread = "has not read the membership yet";
    private Verdict last = new Checklist(SPARE).verdict();
    private boolean isClosed;

    /**
     * Asks nothing yet.
     *
     * @param members the configured members
     * @param isSelf whether an address is that of this instance
     * @param connect makes a client that knows only this address
     */
    MembersCheck(
            List<InstanceAddress> members, Predicate<InstanceAddress> isSelf, Function<String, PinfoldClient> connect) {
        this.members = members;
        this.isSelf = isSelf;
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
        members.forEach(this::readMembership);
        List<InstanceAddress> voters = stored == null ? members : stored.addresses();
        List<InstanceAddress> silent = voters.stream()
                .filter(voter -> client(voter).sessionState() != SessionState.CONNECTED)
                .toList();
        Checklist checklist = new Checklist(SPARE);
        if (stored != null && stored.own() != 0) {
            checklist.bad(
                    SPARE,
                    "the ensemble counts this instance as voting member " + stored.own() + ", but it does not run"
                            + " that member: deploy the remaining members first while reconfig is disabled, remove the member with"
                            + " reconfig -remove " + stored.own()
                            + ", or deploy the previous settings again");
        } else if (voters.size() - silent.size() < Math.min(voters.size(), voters.size() / 2 + 2)) {
            checklist.unknown(
                    SPARE,
                    "this instance is not a member, and the members " + silent + " do not serve it: start them, or"
                            + " correct the address of this instance if it should be one of them");
        } else if (stored == null) {
            checklist.unknown(SPARE, "this instance is not a member, and " + whyUnread);
        } else {
            checklist.good(SPARE);
        }
        return checklist.verdict();
    }

    /** Takes a member's answer, and asks it again. It sets no watch, because a server would take that for a sign of Curator. */
    private void readMembership(InstanceAddress member) {
        CompletableFuture<StoredVoters> read = reads.get(member);
        if (read != null) {
            if (!read.isDone()) {
                return;
            }
            try {
                stored = read.join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof NoAuthException)) {
                    whyUnread = "cannot read the membership in " + StoredVoters.PATH + " (" + e.getCause() + ")";
                } else if (stored == null) {
                    LOG.warn("membership-not-readable path={} members={}", StoredVoters.PATH, members);
                    stored = new StoredVoters(members, 0);
                }
            }
        }
        reads.put(
                member,
                client(member)
                        .async()
                        .get(StoredVoters.PATH)
                        .thenApply(node -> StoredVoters.parse(node.data(), members, isSelf)));
    }

    private PinfoldClient client(InstanceAddress member) {
        return clients.computeIfAbsent(member, address -> connect.apply(address.forClients()));
    }

    @Override
    public void close() {
        List<PinfoldClient> open;
        guard.lock();
        try {
            isClosed = true;
            open = List.copyOf(clients.values());
            clients.clear();
        } finally {
            guard.unlock();
        }
        open.forEach(PinfoldClient::close);
    }
}
