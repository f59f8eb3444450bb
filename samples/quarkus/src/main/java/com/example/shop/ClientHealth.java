package com.example.shop;

import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.framework.StalledWork;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/** Reports the application as ready while its client is connected and no recipe is stalled. */
@Readiness
@Singleton
public class ClientHealth implements HealthCheck {
    private final PinfoldClient client;

    ClientHealth(PinfoldClient client) {
        this.client = client;
    }

    @Override
    public HealthCheckResponse call() {
        SessionState session = client.sessionState();
        int stalled = StalledWork.of(client).size();
        return HealthCheckResponse.named("pinfold")
                .status(session == SessionState.CONNECTED && stalled == 0)
                .withData("session", session.name())
                .withData("stalled", stalled)
                .build();
    }
}
