package com.example;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class TenantExportsTest {
    private static final String TENANT = "acme/europe";
    private static final Duration SETTLING_TIME = Duration.ofSeconds(5);

    /** Each export that has begun, and runs until its future is completed. */
    private final List<CompletableFuture<Void>> running = new ArrayList<>();

    @SimulatedTest(seeds = 5)
    void otherInstanceFollowsEachChangeOfThePlan(SimulatedEnsemble ensemble, PinfoldClient billing, PinfoldClient shop)
            throws Exception {
        TenantExports plans = new TenantExports(billing);
        plans.setPlan(TENANT, 1);
        for (int i = 0; i < 5; i++) {
            ensemble.start(shop, "export-" + i, () -> new TenantExports(shop).export(TENANT, this::runUntilTold));
        }
        ensemble.advance(SETTLING_TIME);
        assertEquals(1, running.size());

        plans.setPlan(TENANT, 3);
        ensemble.advance(SETTLING_TIME);
        assertEquals(3, running.size());

        plans.setPlan(TENANT, 1);
        for (int expected : List.of(2, 1, 1, 1, 0)) {
            running.removeFirst().complete(null);
            ensemble.advance(SETTLING_TIME);
            assertEquals(expected, running.size());
        }
    }

    private void runUntilTold() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        running.add(end);
        assertDoesNotThrow(() -> Blocking.get(end));
    }
}
