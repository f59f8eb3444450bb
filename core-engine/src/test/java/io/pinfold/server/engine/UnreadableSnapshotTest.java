package io.pinfold.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.Message;
import io.pinfold.server.consensus.MessageCodec;
import io.pinfold.server.consensus.PeerHello;
import io.pinfold.server.consensus.RecoveredReplica;
import io.pinfold.server.consensus.ReplicaOptions;
import io.pinfold.server.consensus.ReplicatedLog;
import io.pinfold.server.consensus.Vote;
import io.pinfold.server.rehearsal.InMemoryEffects;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.tree.DataTree;
import io.pinfold.wire.JuteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The last block of a leader's snapshot replaces the data on the disk, so a member must be able to read all of it before. */
class UnreadableSnapshotTest {
    private static final byte[] UNKNOWN_RECORD = {0, 0, 0, 1, 99};
    private static final byte[] NO_RECORD = {};

    /** Member 1 of three, with a disk that only notes its commands. */
    private static final class Member extends InMemoryEffects {
        final List<DiskCommand> commands = new ArrayList<>();
        final List<String> failures = new ArrayList<>();

        @Override
        public void disk(DiskCommand command) {
            commands.add(command);
        }

        @Override
        public void fail(String reason, Throwable cause) {
            failures.add(reason);
        }
    }

    @Test
    void snapshotWithAnUnknownRecordIsNotStored() {
        checkNotStored(UNKNOWN_RECORD);
    }

    @Test
    void snapshotWithoutAnEndIsNotStored() {
        checkNotStored(NO_RECORD);
    }

    private static void checkNotStored(byte[] block) {
        List<ClusterMember> three = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            three.add(new ClusterMember(id, id, false, "m" + id, 1, 2, ""));
        }
        ClusterMembership members = ClusterMembership.of(three);
        UUID cluster = new UUID(1, 1);
        RecoveredReplica replica = new RecoveredReplica(
                cluster, true, true, Vote.NONE, members, true, new ReplicatedLog(0, 0), 0, members, false);
        EngineStart start = new EngineStart(new DataTree(), replica, ReplicaOptions.defaults(1, 1, () -> 0));
        Member member = new Member();
        Engine engine = new Engine(EngineHarness.options(), member, start, 0, 0);
        PeerLink link = new PeerLink() {
            @Override
            public void send(byte[] bytes, int length) {}

            @Override
            public void close(String reason) {
                throw new AssertionError(reason);
            }
        };
        engine.onPeerUp(2, new PeerHello(cluster, 2, true, true), new byte[32], link);

        JuteWriter frame = new JuteWriter(64);
        MessageCodec.write(frame, new Message.SnapshotBlock(1, 1L << 32, 0, 0, block, true));
        engine.onPeerFrame(2, link, frame.array(), 0, frame.size());

        assertEquals(List.of("the leader's snapshot cannot be read"), member.failures);
        assertTrue(
                member.commands.stream().noneMatch(DiskCommand.StoreSnapshot.class::isInstance),
                member.commands.toString());
    }
}
