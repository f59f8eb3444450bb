package io.pinfold.server.rehearsal;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Runs elections among three members that exist only in memory, while a client writes. A member of an ensemble does this once, so
 * that Java has loaded and compiled the code of an election and of a leader before they are needed. Otherwise the first election
 * of a process takes several times as long. It has no other effect. Confined to one thread.
 */
public final class ElectionRehearsal extends InMemoryEnsemble<RehearsedMember> {
    private static final AtomicBoolean BEGUN = new AtomicBoolean();
    private static final int ELECTIONS = 5; // more take longer than they save
    private static final int WRITES = 50;
    /** An election takes less than a second of simulated time. */
    private static final int MOST_MILLIS = 10_000;

    ElectionRehearsal() {
        ClusterMembership voters = ClusterMembership.of(IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new ClusterMember(id, 0, false, "rehearsal", 1, 1, ""))
                .toList());
        voters.voters().forEach(id -> members.put(id, new RehearsedMember(id, voters)));
    }

    /** Runs some elections, unless another member in this process has begun to. Takes some tenths of a second. */
    public static void runOnce() {
        if (BEGUN.compareAndSet(false, true)) {
            new ElectionRehearsal().run(ELECTIONS);
        }
    }

    /**
     * Ends the process of the leader again and again. The client is at another member, as most clients of a new leader are. {@return
     * the number of writes that were answered}
     */
    int run(int elections) {
        RehearsedClient client = new RehearsedClient();
        for (int i = 0; i < elections; i++) {
            linkAll();
            int leader = awaitLeader(0);
            client.connect(member(leader == 1 ? 2 : 1));
            settle();
            for (int write = 1; write < WRITES; write++) {
                client.write();
                settle();
            }
            isolate(leader, true);
            client.write(); // waits for the next leader
            awaitLeader(leader);
            client.disconnect();
        }
        return client.answers();
    }

    /** {@return the member that serves as leader, other than one that was cut off} */
    private int awaitLeader(int cutOff) {
        for (int passed = 0; passed < MOST_MILLIS; passed++) {
            settle();
            for (RehearsedMember member : members.values()) {
                if (member.id != cutOff && member.leads()) {
                    return member.id;
                }
            }
            passForAll(1);
        }
        throw new IllegalStateException("No member was elected: " + members);
    }
}
