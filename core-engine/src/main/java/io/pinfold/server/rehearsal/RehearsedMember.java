package io.pinfold.server.rehearsal;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.consensus.RecoveredReplica;
import io.pinfold.server.consensus.ReplicaOptions;
import io.pinfold.server.consensus.ReplicatedLog;
import io.pinfold.server.consensus.Role;
import io.pinfold.server.consensus.Vote;
import io.pinfold.server.engine.Engine;
import io.pinfold.server.engine.EngineOptions;
import io.pinfold.server.engine.EngineStart;
import io.pinfold.server.engine.Policy;
import io.pinfold.server.engine.TurnLimits;
import io.pinfold.server.storage.DiskCommand;
import io.pinfold.server.storage.DiskResult;
import io.pinfold.server.tree.DataTree;
import java.util.UUID;

/** A member whose disk keeps nothing. Confined to its {@link ElectionRehearsal}. */
final class RehearsedMember extends EngineMember {
    private final Engine engine;

    RehearsedMember(int id, ClusterMembership voters) {
        super(id);
        RecoveredReplica recovered = new RecoveredReplica(
                new UUID(1, 1), true, true, Vote.NONE, voters, false, new ReplicatedLog(0, 0), 0, voters, false);
        EngineOptions options = new EngineOptions(
                id,
                new byte[32],
                1000,
                2000,
                20_000,
                1000,
                100,
                1 << 20,
                1 << 20,
                100,
                0,
                Policy.DEFAULT,
                Integer.MAX_VALUE,
                TurnLimits.DEFAULT);
        ReplicaOptions replica = ReplicaOptions.defaults(id, id, () -> 0);
        this.engine = new Engine(options, this, new EngineStart(new DataTree(), recovered, replica), 0, 0);
    }

    @Override
    protected Engine engine() {
        return engine;
    }

    boolean leads() {
        return engine.status().role() == Role.LEADER && engine.status().serving();
    }

    @Override
    public void disk(DiskCommand command) {
        if (command instanceof DiskCommand.Append append) {
            answer(new DiskResult.Forced(append.lastZxid()));
        } else if (command instanceof DiskCommand.SaveVote vote) {
            answer(new DiskResult.VoteSaved(vote.epoch()));
        }
    }
}
