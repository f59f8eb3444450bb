package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.storage.MemoryDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.storage.StorageException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ensembles of whole members, of which one or more come back with damaged, old or empty directories. */
@Tag("slow")
class DamagedMembersTest {
    private static final int NO_SNAPSHOTS = 0;

    private static void flip(MemoryDisk disk, String name, int at) {
        byte[] bytes = disk.bytes(name).clone();
        bytes[at] ^= 0x20;
        disk.put(name, bytes);
    }

    private static String first(MemoryDisk disk, String prefix) {
        return disk.list().stream()
                .filter(name -> name.startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }

    private static String last(MemoryDisk disk, String prefix) {
        List<String> names =
                disk.list().stream().filter(name -> name.startsWith(prefix)).toList();
        return names.get(names.size() - 1);
    }

    private static WritingTeam written(int snapshotEvery) throws IOException {
        WritingTeam team = new WritingTeam(5, snapshotEvery);
        team.write(1, 150);
        team.recover();
        assertEquals(150, team.acknowledged.size());
        return team;
    }

    @Test
    void memberWithADamagedLogIsRepairedByTheLeader() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int follower = team.follower();
        team.kill(follower);
        flip(team.disk(follower), first(team.disk(follower), "log-"), 6000);
        team.start(follower);
        assertNotNull(team.member(follower).storage.lostRange());
        team.recover();
        team.checkNothingIsLost();
        team.kill(follower);
        team.start(follower);
        assertNull(team.member(follower).storage.lostRange());
    }

    @Test
    void damagedLeaderFollowsUntilItIsRepaired() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int leader = team.leader();
        team.kill(leader);
        flip(team.disk(leader), last(team.disk(leader), "log-"), 4200);
        team.start(leader);
        assertNotNull(team.member(leader).storage.lostRange());
        team.recover();
        assertNotEquals(leader, team.leader());
        team.checkNothingIsLost();
    }

    /** The member that was behind and the one that lost its end would be a majority without what was acknowledged. */
    @Test
    void damagedMemberAndOutdatedMemberElectNoLeader() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int leader = team.leader();
        int behind = team.follower();
        int damaged = 6 - leader - behind;
        team.kill(behind);
        team.write(leader, 50);
        assertEquals(200, team.acknowledged.size());
        team.kill(leader);
        team.kill(damaged);
        flip(team.disk(damaged), first(team.disk(damaged), "log-"), 6000);

        team.start(behind);
        team.start(damaged);
        team.run(20_000);
        assertEquals(0, team.leader());
        assertNotNull(team.member(damaged).storage.lostRange());
        assertTrue(
                team.member(damaged).notices.get(0).contains("cannot be read any more"),
                team.member(damaged).notices.toString());

        team.start(leader);
        team.recover();
        team.checkNothingIsLost();
    }

    @Test
    void undamagedMemberRepairsAMajorityOfDamagedMembers() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int leader = team.leader();
        for (int id = 1; id <= 3; id++) {
            team.kill(id);
            if (id != leader) {
                flip(team.disk(id), first(team.disk(id), "log-"), 5000 + 700 * id);
            }
        }
        for (int id = 1; id <= 3; id++) {
            team.start(id);
        }
        team.recover();
        assertEquals(leader, team.leader());
        team.checkNothingIsLost();
    }

    @Test
    void membersSayThatAMajorityLostItsDataAndWhoMayHaveACopy() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        for (int id = 1; id <= 3; id++) {
            team.kill(id);
        }
        team.disks.put(1, new MemoryDisk());
        team.disks.put(2, new MemoryDisk());
        for (int id = 1; id <= 3; id++) {
            team.start(id);
        }
        team.run(20_000);
        assertEquals(0, team.leader());
        for (int id = 1; id <= 3; id++) {
            List<String> notices = team.member(id).notices;
            String last = notices.get(notices.size() - 1);
            assertTrue(
                    last.contains("a majority of the voters [1, 2, 3] has lost its data: the data directories of the"
                            + " members [1, 2] are new. Only the members [3] may have a copy"),
                    last);
            assertTrue(last.contains("pinfold export DATA_DIR --to COPY and pinfold import COPY --members"), last);
        }
    }

    @Test
    void membersThatLostTheirDataInTurnGiveAdviceThatWorks() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        replaceDisks(team, List.of(2, 3));
        replaceDisks(team, List.of(1));
        assertEquals(0, team.leader());
        for (int id = 1; id <= 3; id++) {
            String reason = team.member(id).engine.inspect().readiness().reason();
            assertTrue(
                    reason.contains("all members have lost their data") && reason.contains("stop all members"), reason);
        }

        replaceDisks(team, List.of(1, 2, 3));
        assertTrue(team.leader() > 0);
    }

    private static void replaceDisks(WritingTeam team, List<Integer> ids) throws IOException {
        ids.forEach(team::kill);
        for (int id : ids) {
            team.disks.put(id, new MemoryDisk());
            team.start(id);
        }
        team.run(20_000);
    }

    @Test
    void damagedMembersHaveNoLeaderUntilTheOperatorAcceptsTheLoss() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        for (int id = 1; id <= 3; id++) {
            team.kill(id);
            flip(team.disk(id), first(team.disk(id), "log-"), 5000 + 700 * id);
        }
        for (int id = 1; id <= 3; id++) {
            team.start(id);
        }
        team.run(20_000);
        assertEquals(0, team.leader());
        for (int id = 1; id <= 3; id++) {
            assertTrue(team.member(id).notices.get(0).contains("there is no leader: what was durable here up to"));
        }
        for (int id = 1; id <= 3; id++) {
            long from = team.member(id).storage.lostRange().fromZxid();
            team.kill(id);
            team.disk(id).put("accept-loss-from-0x" + Long.toHexString(from), new byte[0]);
            team.start(id);
        }
        team.recover();
        team.acknowledged.clear();
        team.write(2, 10);
        team.recover();
        assertEquals(10, team.acknowledged.size());
        team.checkNothingIsLost();
    }

    @Test
    void damagedSnapshotsAreReplacedByOlderOnesOrByTheLeader() throws IOException {
        for (int damaged = 1; damaged <= 2; damaged++) {
            WritingTeam team = written(20);
            team.write(1, 200);
            team.recover();
            int follower = team.follower();
            team.kill(follower);
            List<String> snapshots = team.disk(follower).list().stream()
                    .filter(name -> name.startsWith("snapshot-"))
                    .toList();
            assertEquals(2, snapshots.size());
            for (String snapshot : snapshots.subList(2 - damaged, 2)) {
                flip(team.disk(follower), snapshot, 200);
            }
            team.start(follower);
            assertEquals(damaged == 2, team.member(follower).storage.lostRange() != null);
            team.recover();
            team.checkNothingIsLost();
        }
    }

    @Test
    void oneCopyOfTheMetadataIsEnough() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int follower = team.follower();
        for (String name : List.of("metadata-a", "identity-b", "metadata-b", "identity-a")) {
            team.kill(follower);
            flip(team.disk(follower), name, 20);
            team.start(follower);
            team.recover();
        }
        team.checkNothingIsLost();
    }

    @Test
    void memberWithoutItsVotesIsRefusedAndReturnsWithAnEmptyDirectory() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int follower = team.follower();
        team.kill(follower);
        flip(team.disk(follower), "metadata-a", 20);
        flip(team.disk(follower), "metadata-b", 20);
        StorageException refused = assertThrows(StorageException.class, () -> team.start(follower));
        assertTrue(refused.getMessage().contains("empty the directory"), refused.getMessage());
        team.disks.put(follower, new MemoryDisk());
        team.start(follower);
        team.recover();
        team.checkNothingIsLost();
    }

    @Test
    void memberWithAnEmptyDirectoryHasNoVoteUntilItIsReadmitted() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int leader = team.leader();
        int emptied = team.follower();
        int other = 6 - leader - emptied;
        team.kill(emptied);
        team.kill(other);
        team.disks.put(emptied, new MemoryDisk());
        team.start(emptied);
        team.run(10_000);
        assertEquals(0, team.leader());

        team.start(other);
        team.recover();
        team.kill(other);
        team.write(team.follower(), 5);
        assertEquals(155, team.acknowledged.size());
    }

    @Test
    void majorityOfEmptyDirectoriesDoesNotFormANewCluster() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        for (int id = 1; id <= 3; id++) {
            team.kill(id);
        }
        for (int id = 1; id <= 2; id++) {
            team.disks.put(id, new MemoryDisk());
            team.start(id);
        }
        team.run(10_000);
        assertEquals(0, team.leader());
        assertTrue(
                team.member(1)
                        .notices
                        .get(0)
                        .contains("all of its voters [1, 2, 3] are up: the members [3] are missing"),
                team.member(1).notices.toString());
        team.start(3);
        team.run(10_000);
        assertEquals(0, team.leader());
        assertTrue(team.member(3).storage.lastZxid() >= 150, "what the third one has is still there");
    }

    @Test
    void leaderDetectsAnOlderCopyOfADirectory() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int follower = team.follower();
        MemoryDisk copy = team.disk(follower).copy();
        team.write(team.leader(), 50);
        team.recover();
        team.kill(follower);
        team.disks.put(follower, copy);
        team.start(follower);
        team.recover();
        assertTrue(
                team.member(follower).notices.get(0).contains("its data directory is an older copy"),
                team.member(follower).notices.toString());
        team.checkNothingIsLost();
    }

    @Test
    void memberWithAFullDiskContinuesWhenThereIsSpace() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        for (int full : List.of(team.follower(), team.leader())) {
            EngineTeam.Mate member = team.member(full);
            team.disk(full).capacity(team.disk(full).used() + 3_000);
            int writer =
                    team.running().stream().filter(id -> id != full).findFirst().orElseThrow();
            team.write(writer, 200);
            assertTrue(member.stoppedBecause.contains("No space left on device"), member.stoppedBecause);
            team.write(writer, 10);
            team.recover();
            team.checkNothingIsLost();
            team.disk(full).capacity(Long.MAX_VALUE);
            team.start(full);
            team.recover();
            team.checkNothingIsLost();
        }
    }

    private static List<String> logFiles(MemoryDisk disk) {
        return disk.list().stream().filter(name -> name.startsWith("log-")).toList();
    }

    @Test
    void leaderWithADamagedLogSendsANewSnapshot() throws IOException {
        WritingTeam team = written(NO_SNAPSHOTS);
        int leader = team.leader();
        int behind = team.follower();
        team.kill(behind);
        long files = logFiles(team.disk(leader)).size();
        team.write(leader, 400);
        flip(team.disk(leader), logFiles(team.disk(leader)).get((int) files), 9_000);
        team.start(behind);
        team.recover();
        assertEquals(leader, team.leader());
        assertTrue(first(team.disk(behind), "snapshot-").length() > 9);
        team.checkNothingIsLost();
    }

    /**
     * Whatever is damaged or deleted on one member at a time, nothing that was acknowledged is lost, and the member is repaired.
     *
     * <p>See also {@code DamagedDirectoryTest}, {@code DamagedSnapshotTest}, {@code EnsembleTest}.
     */
    @Test
    void damageOfOneMemberAtATimeIsRepairedWithoutLoss() throws IOException {
        for (int seed = Integer.getInteger("damage.seed", 0); seed < Integer.getInteger("damage.seeds", 12); seed++) {
            try {
                run(seed);
            } catch (AssertionError | IOException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static void run(int seed) throws IOException {
        WritingTeam team = new WritingTeam(seed, seed % 2 == 0 ? 15 : NO_SNAPSHOTS);
        for (int round = 0; round < 12; round++) {
            trouble(team);
        }
        team.recover();
        team.checkNothingIsLost();
        assertTrue(team.acknowledged.size() > 100, "only " + team.acknowledged.size() + " were acknowledged");
    }

    private static void trouble(WritingTeam team) throws IOException {
        int id = 1 + team.chance.nextInt(3);
        int behind = 1 + id % 3;
        int other = 6 - id - behind;
        boolean all = team.chance.nextInt(3) == 0;
        team.write(other, team.chance.nextInt(30));
        if (all) {
            team.kill(behind);
            team.write(other, team.chance.nextInt(30));
            team.powerFails(other);
        }
        long forcedZxid = team.member(id).storage.forcedZxid();
        boolean deletes = team.chance.nextInt(3) == 0;
        team.powerFails(id);
        team.write(behind, team.chance.nextInt(30));
        if (deletes) {
            deleteAFileAndStart(team, id, forcedZxid);
        } else {
            damage(team, id);
            team.start(id);
        }
        if (all) {
            team.start(behind);
            team.run(3_000);
            team.start(other);
        }
        team.recover();
        team.checkNothingIsLost();
    }

    /** The member must have all its entries, know that some are lost, or refuse to start. The operator then empties its directory. */
    private static void deleteAFileAndStart(WritingTeam team, int id, long forcedZxid) throws IOException {
        List<String> names = team.chance.nextBoolean()
                ? logFiles(team.disk(id))
                : team.disk(id).list();
        String name = names.get(team.chance.nextInt(names.size()));
        team.disk(id).remove(name);
        try {
            team.start(id);
        } catch (StorageException refusal) {
            assertTrue(refusal.getMessage().contains("empty"), refusal::toString);
            team.disks.put(id, new MemoryDisk());
            team.start(id);
            return;
        }
        Storage storage = team.member(id).storage;
        assertTrue(
                storage.lastZxid() >= forcedZxid || storage.lostRange() != null,
                "member " + id + " starts without " + name + ", and does not know that it has lost entries");
    }

    private static void damage(WritingTeam team, int id) {
        MemoryDisk disk = team.disk(id);
        List<String> names = disk.list();
        String name = names.get(team.chance.nextInt(names.size()));
        int length = disk.bytes(name).length;
        if (length > 0) {
            flip(disk, name, team.chance.nextInt(team.chance.nextBoolean() ? Math.min(6_000, length) : length));
        }
    }
}
