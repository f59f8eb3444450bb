package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.pinfold.Op;
import io.pinfold.QuotaExceededException;
import io.pinfold.TransactionFailedException;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.GuardedWrites;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.runner.RecipeWrites.Write;
import io.pinfold.testing.OpType;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.sim.SimClientEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** What every recipe has in common when it creates its own znodes. */
@Tag("slow")
class OwnZnodesTest {
    private static final Map<String, Write> RECIPES = RecipeWrites.all(Duration.ofSeconds(1));

    @TestFactory
    Stream<DynamicTest> fullDiskIsReportedAsQuotaExceeded() {
        return RECIPES.keySet().stream()
                .filter(recipe -> !recipe.equals("queue")) // a put that is waiting for space can also time out
                .map(recipe -> dynamicTest(
                        recipe,
                        () -> SimulatedEnsemble.run(
                                1, 1, ensemble -> fillDiskAtEachWrite(ensemble, RECIPES.get(recipe)))));
    }

    /** The earlier calls make the client expect one directory for each entity, which it creates in a transaction. */
    private static void fillDiskAtEachWrite(SimulatedEnsemble ensemble, Write write) throws Exception {
        PinfoldClient client = ensemble.client("shop");
        List<Throwable> failures = new ArrayList<>();
        for (int nth = 1; ; nth++) {
            for (int earlier = 0; earlier < 3; earlier++) {
                write.at(client, "/entities/" + nth + "-" + earlier);
            }
            ensemble.advance(Duration.ofMillis(100));
            CompletableFuture<Void> filled = ensemble.faults()
                    .onRequest(client, OpType.WRITE, nth)
                    .thenRun(() -> ensemble.faults().setDiskFull(1, true));
            String path = "/entities/" + nth;
            failures.add(catchThrowable(() -> write.at(client, path)));
            if (filled.cancel(false)) {
                break;
            }
            ensemble.faults().setDiskFull(1, false);
        }

        assertThat(failures).hasAtLeastOneElementOfType(QuotaExceededException.class);
        assertThat(failures).filteredOn(failure -> failure != null).hasOnlyElementsOfType(QuotaExceededException.class);
    }

    @SimulatedTest(members = 1)
    void operationsOfTheApplicationFailAsTransactionsOnAFullDisk(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        Op creation = Op.create("/order", new byte[0]);
        Lease lease = DistributedLock.at(client, "/lock").acquire();
        ensemble.faults().setDiskFull(1, true);

        assertThatThrownBy(() -> client.multi(creation)).isInstanceOf(TransactionFailedException.class);
        assertThatThrownBy(() -> GuardedWrites.under(client, lease).multi(creation))
                .isInstanceOf(TransactionFailedException.class);
    }

    @SimulatedTest(members = 1, seeds = 1)
    void chrootThatARecipeHasCreatedOutlivesItsChildren(SimulatedEnsemble ensemble, PinfoldClient operator)
            throws Exception {
        String servers = SimClientEnvironment.connectString(List.of(1));
        for (String recipe : RECIPES.keySet()) {
            String chroot = "/apps/" + recipe;
            try (PinfoldClient shop = ensemble.client(recipe, defaults -> PinfoldClient.builder(servers + chroot))) {
                RECIPES.get(recipe).at(shop, "/recipe");
            }
            operator.children(chroot).forEach(child -> operator.deleteRecursively(chroot + "/" + child));
        }

        // The server has looked for empty containers when it has deleted this one.
        operator.delete(operator.create("/container/child", new byte[0], CreateOptions.PERSISTENT.withParents())
                .path());
        ensemble.until(() -> ensemble.read("/container").isEmpty());
        ensemble.advance(Duration.ofSeconds(5));

        assertThat(operator.children("/apps")).containsExactlyInAnyOrderElementsOf(RECIPES.keySet());
    }
}
