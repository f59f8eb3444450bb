package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.CreateMode;
import io.pinfold.client.ClientObserver;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Of the processes that reach a double barrier together, only the last one counts the others. */
class DoubleBarrierArrivalTest {
    private static final String PATH = "/barrier";
    private static final Duration SECOND = Duration.ofSeconds(1);

    /** Creates the znode of a process that will not count, right behind the one that this client is about to create. */
    private static void followWithSilentParty(SimulatedEnsemble ensemble, PinfoldClient client) {
        client.create(PATH, new byte[0]);
        var _ = ensemble.faults().onRequest(client, OpType.CREATE, 1).thenRun(() -> {
            var _ = client.async().create(PATH + '/' + new UUID(1, 1), null, CreateOptions.of(CreateMode.EPHEMERAL));
        });
    }

    @SimulatedTest(members = 1)
    void onlyTheLastOfSimultaneousPartiesReadsTheOthers(SimulatedEnsemble ensemble) throws Exception {
        List<String> calls = new ArrayList<>();
        PinfoldClient client = ensemble.client(
                "workers",
                builder -> builder.observer(new ClientObserver() {
                    @Override
                    public void called(Call call) {
                        calls.add(call.kind());
                    }
                }));
        client.create(PATH, new byte[0]);
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.at(client, PATH, 20);

        ensemble.await(CompletableFuture.allOf(
                Stream.generate(barrier::enterAsync).limit(20).toArray(CompletableFuture<?>[]::new)));

        assertEquals(1, Collections.frequency(calls, "GetChildren2"), calls::toString);
        assertEquals(1, Collections.frequency(calls, "MultiRead"), calls::toString);
    }

    @SimulatedTest(members = 1)
    void earlierPartyOpensTheBarrierIfTheLastOneStalls(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        followWithSilentParty(ensemble, client);

        CompletableFuture<DoubleBarrierEntry> entered =
                DistributedDoubleBarrier.at(client, PATH, 2).enterAsync();

        ensemble.advance(SECOND);
        assertFalse(entered.isDone(), "It leaves the count to the last one");
        ensemble.advance(SECOND.multipliedBy(2));
        assertEquals(CompletableFuture.State.SUCCESS, entered.state());
    }

    @SimulatedTest(members = 1)
    void partyWithATimeoutOfZeroEntersIfTheNumberIsComplete(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        followWithSilentParty(ensemble, client);

        assertTrue(DistributedDoubleBarrier.at(client, PATH, 2)
                .enter(Duration.ZERO)
                .isPresent());
    }

    @SimulatedTest(members = 1)
    void otherZnodesDoNotCompleteTheNumber(PinfoldClient client) throws Exception {
        String guid = new UUID(1, 1).toString();
        client.create(PATH, new byte[0]);
        client.create(PATH + '/' + guid, new byte[0]);
        for (String name : List.of("notes", guid + "0", guid.replace('1', 'G'), guid.replace('-', '0'))) {
            client.create(PATH + '/' + name, new byte[0], CreateOptions.of(CreateMode.EPHEMERAL));
        }

        assertEquals(
                Optional.empty(), DistributedDoubleBarrier.at(client, PATH, 2).enter(SECOND));
    }
}
