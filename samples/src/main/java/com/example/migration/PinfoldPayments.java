package com.example.migration;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.Registration;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.TypedServiceRegistry;
import java.time.Duration;

/** After: an instance of a service that knows the capacity of all instances. */
final class PinfoldPayments implements AutoCloseable {
    private final TypedServiceRegistry<Capacity> registry;
    private final Registration self;
    private final ServicePool pool;

    PinfoldPayments(PinfoldClient client, String address, int cores) throws InterruptedException {
        registry = TypedServiceRegistry.at(client, "/services", Capacity.class);
        self = registry.register(ServiceInstance.of("payments", address, 8080), new Capacity(cores));
        pool = registry.pool("payments").build();
        pool.awaitReady(Duration.ofSeconds(30));
    }

    int totalCores() {
        return pool.candidates().stream()
                .flatMap(instance -> registry.payloadOf(instance).stream())
                .mapToInt(Capacity::cores)
                .sum();
    }

    @Override
    public void close() {
        pool.close();
        self.close();
    }
}
