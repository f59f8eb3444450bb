package io.pinfold.testing.kit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.CreateMode;
import io.pinfold.NoNodeException;
import io.pinfold.NotEmptyException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** {@link PinfoldClient#deleteRecursively} on a simulated ensemble. */
class RecursiveDeleteTest {
    private static void create(PinfoldClient client, String... paths) {
        client.multi(List.of(paths).stream().map(path -> Op.create(path, null)).toList());
    }

    @SimulatedTest
    void deletesAWideAndDeepTreeAndNothingElse(PinfoldClient client) {
        create(client, "/app", "/app/a", "/app/a/b", "/app/a/b/c", "/app-other");
        create(client, IntStream.range(0, 1001).mapToObj(i -> "/app/" + i).toArray(String[]::new));

        client.deleteRecursively("/app");

        assertEquals(Optional.empty(), client.exists("/app"));
        assertTrue(client.exists("/app-other").isPresent());
    }

    @SimulatedTest
    void deletesAParentWhoseNamesDoNotFitIntoAReply(SimulatedEnsemble ensemble) {
        PinfoldClient client = ensemble.client("small", builder -> builder.maxReplyBytes(20_000));
        create(client, "/app", "/app/old", "/app/old/child");
        for (int from = 100_000; from < 102_500; from += 100) {
            create(
                    client,
                    IntStream.range(from, from + 100).mapToObj(i -> "/app/" + i).toArray(String[]::new));
        }
        assertThrows(PinfoldException.class, () -> client.children("/app"));

        client.deleteRecursively("/app");

        assertEquals(Optional.empty(), client.exists("/app"));
    }

    private static void createTenants(PinfoldClient client) {
        create(client, "/app");
        create(
                client,
                IntStream.range(0, 200)
                        .boxed()
                        .flatMap(i -> Stream.of("/app/" + i, "/app/" + i + "/cart", "/app/" + i + "/cart/limit"))
                        .toArray(String[]::new));
    }

    @SimulatedTest
    void smallSubtreesShareOneTransaction(SimulatedEnsemble ensemble, PinfoldClient client) {
        createTenants(client);
        CompletableFuture<?> secondTransaction = ensemble.faults().onRequest(client, OpType.MULTI, 2);
        CompletableFuture<?> separateDeletion = ensemble.faults().onRequest(client, OpType.DELETE, 202);

        client.deleteRecursively("/app");

        assertFalse(secondTransaction.isDone() || separateDeletion.isDone());
        assertEquals(Optional.empty(), client.exists("/app"));
    }

    @SimulatedTest
    void survivesALostTransaction(SimulatedEnsemble ensemble, PinfoldClient client) {
        createTenants(client);
        CompletableFuture<Void> dropped =
                ensemble.faults().dropRequestOf(client, OpType.MULTI).once();

        client.deleteRecursively("/app");

        assertTrue(dropped.isDone());
        assertEquals(Optional.empty(), client.exists("/app"));
    }

    @SimulatedTest
    void survivesALostReply(SimulatedEnsemble ensemble, PinfoldClient client) {
        create(client, "/app", "/app/a", "/app/a/b", "/app/c");
        CompletableFuture<Void> dropped =
                ensemble.faults().dropReplyOf(client, OpType.DELETE).once();

        client.deleteRecursively("/app");

        assertTrue(dropped.isDone());
        assertEquals(Optional.empty(), client.exists("/app"));
    }

    @SimulatedTest
    void deletionsStayPipelinedAfterALostConnection(SimulatedEnsemble ensemble, PinfoldClient client) {
        create(client, "/app");
        create(client, IntStream.range(0, 500).mapToObj(i -> "/app/" + i).toArray(String[]::new));
        CompletableFuture<Void> dropped =
                ensemble.faults().dropRequestOf(client, OpType.DELETE).once();
        CompletableFuture<?> twentyChecks = ensemble.faults().onRequest(client, OpType.EXISTS, 20);

        client.deleteRecursively("/app");

        assertTrue(dropped.isDone());
        assertFalse(twentyChecks.isDone());
        assertEquals(Optional.empty(), client.exists("/app"));
    }

    @SimulatedTest
    void deletesWhatAnotherClientCreatesMeanwhile(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        PinfoldClient other = ensemble.client("other");
        create(other, "/app", "/app/a", "/app/a/b", "/app/a/b/c");
        client.sync("/");
        CompletableFuture<?> late = ensemble.faults()
                .onRequest(client, OpType.DELETE, 1)
                .thenCompose(sent -> other.async().create("/app/late", null, CreateOptions.PERSISTENT));

        client.deleteRecursively("/app");

        ensemble.await(late);
        assertEquals(Optional.empty(), client.exists("/app"));
    }

    @SimulatedTest
    @Tag("slow")
    void givesUpIfAWideParentKeepsGettingChildren(PinfoldClient client) {
        create(client, "/app");
        create(client, IntStream.range(0, 1001).mapToObj(i -> "/app/" + i).toArray(String[]::new));
        keepCreating(client); // another session could fall behind for a whole round

        assertThrows(NotEmptyException.class, () -> client.deleteRecursively("/app"));
    }

    private static void keepCreating(PinfoldClient client) {
        var unused = client.async()
                .create("/app/late-", null, CreateOptions.of(CreateMode.PERSISTENT_SEQUENTIAL))
                .whenComplete((created, failure) -> {
                    if (failure == null || failure instanceof OutcomeUnknownException) {
                        keepCreating(client);
                    }
                });
    }

    @SimulatedTest
    void refusesAMissingZnodeAndThoseOfTheServer(PinfoldClient client) {
        assertThrows(NoNodeException.class, () -> client.deleteRecursively("/missing"));
        assertThrows(BadArgumentsException.class, () -> client.deleteRecursively("/"));
        assertThrows(BadArgumentsException.class, () -> client.deleteRecursively("/zookeeper"));
    }

    @SimulatedTest
    void treeThatWasCreatedAgainIsNeverSilentlyDamaged(SimulatedEnsemble ensemble, PinfoldClient client) {
        PinfoldClient other = ensemble.client("other");
        for (int request = 1; request <= 16; request++) {
            String top = "/app" + request;
            String[] tree = {top, top + "/parts", top + "/parts/first"};
            create(client, tree);
            CompletableFuture<Void> outage = ensemble.faults()
                    .dropRequestOf(client, OpType.ANY)
                    .nth(request)
                    .thenRun(() -> ensemble.faults().isolate(client));
            ensemble.start("creator" + request, () -> {
                ensemble.await(outage);
                other.sync(top);
                if (other.exists(top).isPresent()) {
                    other.deleteRecursively(top);
                }
                create(other, top, tree[1], tree[2], top + "/plan");
                ensemble.faults().restore(client);
            });

            try {
                client.deleteRecursively(top);
                assertEquals(
                        client.exists(top).isPresent(), client.exists(tree[2]).isPresent(), top);
            } catch (OutcomeUnknownException admitted) {
                assertTrue(admitted.getMessage().contains("created it again"), admitted.getMessage());
            }
            assertTrue(outage.isDone(), top);
        }
    }
}
