package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;

class CheckpointTest {
    @SimulatedTest(seeds = 10)
    void saveSurvivesALostReply(SimulatedEnsemble ensemble, PinfoldClient a) throws Exception {
        Checkpoint checkpoint = claim(a);
        checkpoint.save(1);
        var dropped = ensemble.faults().dropReplyOf(a, OpType.MULTI).once();

        checkpoint.save(2);

        assertTrue(dropped.isDone());
        assertEquals(2, checkpoint.position());
    }

    @SimulatedTest(seeds = 10)
    void formerOwnerCannotSave(SimulatedEnsemble ensemble, PinfoldClient a, PinfoldClient b) throws Exception {
        Checkpoint former = claim(a);
        former.save(1);
        ensemble.faults().expire(a);
        Checkpoint next = claim(b);

        assertThrows(LeaseLostException.class, () -> former.save(2));

        assertEquals(1, next.position());
    }

    private static Checkpoint claim(PinfoldClient client) throws InterruptedException {
        return Checkpoint.tryClaim(client, "/feed", Duration.ofSeconds(10)).orElseThrow();
    }
}
