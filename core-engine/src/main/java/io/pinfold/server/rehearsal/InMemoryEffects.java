package io.pinfold.server.rehearsal;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.engine.Effects;
import io.pinfold.server.engine.Engine;

/** The environment of an engine in memory: it stores no snapshots, and throws when the engine reports a failure. */
public abstract class InMemoryEffects implements Effects {
    private boolean again;

    protected InMemoryEffects() {}

    /** Ends the turn, and those that the engine asks for. */
    protected final void endTurn(Engine engine) {
        do {
            again = false;
            engine.endOfTurn();
        } while (again);
    }

    @Override
    public void turnAgain() {
        again = true;
    }

    @Override
    public void beginSnapshot(long zxid) {}

    @Override
    public void snapshotBlock(byte[] bytes) {}

    @Override
    public void commitSnapshot() {}

    @Override
    public void abandonSnapshot() {}

    @Override
    public void membershipChanged(ClusterMembership membership) {}

    @Override
    public void statusChanged() {}

    @Override
    public void requestFailed(String client, Throwable cause) {
        throw new IllegalStateException("a request met an error", cause);
    }

    @Override
    public void fail(String reason, Throwable cause) {
        throw new IllegalStateException(reason, cause);
    }
}
