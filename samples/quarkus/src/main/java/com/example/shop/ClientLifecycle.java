package com.example.shop;

import io.micrometer.core.instrument.MeterRegistry;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.micrometer.ClientMeters;
import io.quarkus.logging.Log;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.scheduler.Scheduler;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Creates the application's client, and closes it after the requests but before the database. */
@Singleton
public class ClientLifecycle {
    /** An application-scoped bean would be a proxy, which stops working while Pinfold's threads may still use it. */
    @Produces
    @Singleton
    PinfoldClient client(@ConfigProperty(name = "pinfold.servers") String servers, MeterRegistry meters) {
        return PinfoldClient.builder(servers)
                .observer(new ClientMeters(meters, "shop"))
                .build();
    }

    /** A disposer method would be too late, because Hibernate has been closed by then. */
    void stop(@Observes ShutdownEvent event, Scheduler scheduler, PinfoldClient client) {
        scheduler.pause();
        Log.info("Waiting for running handlers and jobs");
        client.close();
    }
}
