package com.example;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

class CooldownTest {
    private static final String PATH = "/alerts/disk/cooldown";
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    @SimulatedTest(seeds = 10)
    void oneOfTwoConcurrentCallersPassesInEachInterval(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b)
            throws Exception {
        for (int interval = 0; interval < 3; interval++) {
            CompletableFuture<Boolean> other = new CompletableFuture<>();
            ensemble.start("b", () -> other.complete(new Cooldown(b, PATH).tryPass(INTERVAL)));

            boolean passed = new Cooldown(a, PATH).tryPass(INTERVAL);

            assertNotEquals(passed, ensemble.await(other));
            ensemble.advance(INTERVAL.multipliedBy(2));
        }
    }

    @SimulatedTest(seeds = 10)
    void callerPassesDespiteALostReply(SimulatedEnsemble ensemble, PinfoldClient a) throws Exception {
        Cooldown cooldown = new Cooldown(a, PATH);
        assertTrue(cooldown.tryPass(INTERVAL));
        ensemble.advance(INTERVAL.multipliedBy(2));
        var dropped = ensemble.faults().dropReplyOf(a, OpType.MULTI).once();

        assertTrue(cooldown.tryPass(INTERVAL));

        assertTrue(dropped.isDone());
        assertFalse(cooldown.tryPass(INTERVAL));
    }
}
