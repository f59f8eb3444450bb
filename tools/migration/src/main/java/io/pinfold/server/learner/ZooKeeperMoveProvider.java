package io.pinfold.server.learner;

import io.pinfold.server.move.LiveMove;
import java.io.IOException;

/** Brings the live move to a server. Stateless. */
public final class ZooKeeperMoveProvider implements LiveMove.Provider {
    /** Called by {@link java.util.ServiceLoader}. */
    public ZooKeeperMoveProvider() {}

    @Override
    public LiveMove open(LiveMove.Settings settings) throws IOException {
        return new ZooKeeperMove(settings);
    }
}
