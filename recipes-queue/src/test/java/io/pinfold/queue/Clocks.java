package io.pinfold.queue;

import io.pinfold.CreateMode;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;

/** The wall clocks of simulated clients, which begin in 1970 and so disagree with those of the members. */
final class Clocks {
    private Clocks() {}

    /** {@return how far the client's wall clock is behind the leader's} */
    static Duration lag(PinfoldClient client) {
        String path =
                client.create("/time-", null, CreateMode.EPHEMERAL_SEQUENTIAL).path();
        return Duration.ofMillis(
                client.get(path).stat().ctime() - client.runtime().wallMillis());
    }

    static void synchronize(SimulatedEnsemble ensemble, PinfoldClient client) {
        ensemble.faults().setWallClockForward(client, lag(client));
    }
}
