package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.junit.SimulatedTest;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;

/** A pool caches its candidates, but they also change when nothing happens except that time passes. */
class PoolTimingTest {
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Duration MORE_THAN_HALF = Duration.ofSeconds(6);

    @SimulatedTest
    void eachEjectionEndsOnTime(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, "/services");
        for (String id : List.of("a", "b", "c")) {
            registry.register(instance(id));
        }
        ServicePool pool = registry.pool("web").ejectAfter(1, PERIOD).build();
        ensemble.until(() -> pool.candidates().size() == 3);

        pool.noteFailure(pool.candidates().get(0));
        ensemble.advance(MORE_THAN_HALF);
        pool.noteFailure(pool.candidates().get(0));
        assertEquals(List.of("c"), ids(pool));
        ensemble.advance(MORE_THAN_HALF);
        assertEquals(List.of("a", "c"), ids(pool));
        ensemble.advance(MORE_THAN_HALF);
        assertEquals(List.of("a", "b", "c"), ids(pool));
    }

    @SimulatedTest
    void eachGracePeriodEndsOnTime(SimulatedEnsemble ensemble, PinfoldClient client) throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, "/services");
        Registration first = registry.register(instance("a"));
        Registration second = registry.register(instance("b"));
        ServicePool pool = registry.pool("web").keepFor(PERIOD).build();
        ensemble.until(() -> pool.candidates().size() == 2);

        first.close();
        ensemble.advance(MORE_THAN_HALF);
        second.close();
        assertEquals(List.of("a", "b"), ids(pool));
        ensemble.advance(MORE_THAN_HALF);
        assertEquals(List.of("b"), ids(pool));
        ensemble.advance(MORE_THAN_HALF);
        assertEquals(List.of(), ids(pool));
    }

    @SimulatedTest
    void gracePeriodNeverHidesTheCurrentRegistration(SimulatedEnsemble ensemble, PinfoldClient client)
            throws Exception {
        ServiceRegistry registry = ServiceRegistry.at(client, "/services");
        Registration registration = registry.register(instance("a"));
        ServicePool pool = registry.pool("web").keepFor(Duration.ofHours(1)).build();
        ensemble.until(() -> pool.candidates().size() == 1);

        ensemble.await(registration.update(instance -> instance.withEnabled(false)));
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), ids(pool));

        registration.close();
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals(List.of(), ids(pool));

        registry.register(ServiceInstance.of("web", "moved", 8080).withId("a"));
        ensemble.advance(Duration.ofSeconds(1));
        assertEquals("moved", pool.call(ServiceInstance::address));
    }

    private static ServiceInstance instance(String id) {
        return ServiceInstance.of("web", "host-" + id, 8080).withId(id);
    }

    private static List<String> ids(ServicePool pool) {
        return pool.candidates().stream().map(ServiceInstance::id).toList();
    }
}
