package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.evidence.Verdict;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Directories can be many, and still no quorum. The first of five members is compared with others. */
class PartialMajorityTest {
    private static final StorageOptions OPTIONS =
            StorageOptions.defaults().segmentBytes(1 << 14).force(false);

    private final List<ClusterMember> members = new ArrayList<>();

    @TempDir
    private Path dir;

    @BeforeEach
    void createDirectories() throws IOException {
        for (int id = 1; id <= 5; id++) {
            try (Storage storage = open(id)) {
                members.add(new ClusterMember(id, storage.identity().incarnation(), false, "m" + id, 1, 2, ""));
            }
        }
    }

    @Test
    void changeOfMembersNeedsTheOldAndTheNewMajority() throws IOException {
        log(new ClusterMembership(members, List.of(3, 4, 5), List.of(1, 2, 3), List.of()));

        assertEquals(Verdict.Result.UNKNOWN, compareWith(2), "3, 4 and 5 may have gone on alone");
        assertEquals(Verdict.Result.GOOD, compareWith(3, 4));
    }

    @Test
    void ownDirectoryDoesNotCountIfAnotherOneVoted() throws IOException {
        members.set(0, members.get(0).withIncarnation(4711));
        log(ClusterMembership.of(members));

        assertEquals(Verdict.Result.UNKNOWN, compareWith(2, 3), "the lost directory may have decided with 4 and 5");
        assertEquals(Verdict.Result.GOOD, compareWith(2, 3, 4));
    }

    private Storage open(int id) throws IOException {
        return Storage.open(new FileDisk(directory(id)), OPTIONS.memberId(id));
    }

    private Path directory(int id) {
        return dir.resolve("member-" + id);
    }

    private void log(ClusterMembership membership) throws IOException {
        for (ClusterMember member : members) {
            try (Storage storage = open(member.id())) {
                storage.append(List.of(new LogEntry(1, membership.toPayload())));
                storage.force();
            }
        }
    }

    private Verdict.Result compareWith(Integer... others) throws IOException {
        return MemberDirectories.compare(
                        directory(1), Stream.of(others).map(this::directory).toList())
                .result();
    }
}
