package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;

/** Which clock tells {@code inspect()} what is delayed. {@code ReadOnlyIdentityTest} of the command covers permissions. */
class InspectWithoutWritingTest {
    @SimulatedTest(members = 1)
    void leadersClockCountsWhileTheClientCanWrite(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        WorkQueue<String> queue = withOneOfTwoDelaysOver(ensemble, client);

        assertEquals(1, queue.inspect().delayed()); // the client's own clock is decades behind
    }

    @SimulatedTest(members = 1)
    void ownClockCountsWhileTheDiskIsFull(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        Clocks.synchronize(ensemble, client);
        WorkQueue<String> queue = withOneOfTwoDelaysOver(ensemble, client);
        ensemble.faults().setDiskFull(1, true);
        ensemble.advance(Duration.ofSeconds(5));
        assertThrows(PinfoldException.class, () -> client.set("/queue/clock", new byte[0]));

        assertEquals(1, queue.inspect().delayed());
    }

    private static WorkQueue<String> withOneOfTwoDelaysOver(SimulatedEnsemble ensemble, PinfoldClient client)
            throws InterruptedException {
        WorkQueue<String> queue = WorkQueue.at(client, "/queue", Codec.TEXT);
        queue.put("soon", PutOptions.DEFAULT.withDelay(Duration.ofSeconds(1)));
        queue.put("later", PutOptions.DEFAULT.withDelay(Duration.ofHours(1)));
        ensemble.advance(Duration.ofSeconds(2));
        return queue;
    }
}
