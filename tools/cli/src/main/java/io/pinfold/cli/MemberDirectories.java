package io.pinfold.cli;

import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.recovery.RecordedMembers;
import io.pinfold.server.storage.ReadOnlyStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds out which of several data directories has the latest changes of an ensemble. Stateless. */
final class MemberDirectories {
    private static final String LATEST = "whether another member has later changes";

    private MemberDirectories() {}

    /**
     * {@return whether no other member can have later changes} Each change that the ensemble decided is in the directories of a quorum, as
     * long as they are those that voted, and none of the members runs.
     *
     * @param directory of a member that has stopped, or of a server of its own
     * @param others those of other members, or copies
     * @throws IOException if the server of a directory lacks data, or something cannot be read
     */
    static Verdict compare(Path directory, List<Path> others) throws IOException {
        ReadOnlyStorage storage = ReadOnlyStorage.open(directory);
        storage.requireComplete();
        ClusterMembership members = RecordedMembers.of(storage);
        Checklist checks = new Checklist(LATEST);
        Set<Long> known = new TreeSet<>();
        if (isRecorded(storage, members)) {
            known.add(storage.memberId());
        }
        for (Path path : others) {
            ReadOnlyStorage other = ReadOnlyStorage.open(path);
            other.requireComplete();

            if (other.isInUse()) {
                checks.unknown(
                        LATEST, "the server of " + path + " is running, and may commit more changes; stop all members");
            } else if (!isRecorded(other, members)) {
                checks.unknown(LATEST, path + " is not known to the ensemble of " + directory);
            } else {
                known.add(other.memberId());
            }
            if (other.lastZxid() > storage.lastZxid()) {
                checks.bad(LATEST, "member " + other.memberId() + " has later changes; export " + path);
            }
        }
        if (members.isQuorum(id -> known.contains((long) id)) || RecordedMembers.isAlone(storage)) {
            checks.good(LATEST);
        } else {
            checks.unknown(
                    LATEST,
                    "another member may have later changes; compare the directories of a majority with --others");
        }
        return checks.verdict();
    }

    private static boolean isRecorded(ReadOnlyStorage storage, ClusterMembership members) {
        return members.incarnationOf((int) storage.memberId()) == storage.incarnation();
    }
}
