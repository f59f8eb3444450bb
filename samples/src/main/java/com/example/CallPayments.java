package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.Registration;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServicePool;
import io.pinfold.groups.ServiceRegistry;
import java.net.URI;
import java.time.Duration;

public class CallPayments {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            ServiceRegistry registry = ServiceRegistry.at(client, "/services");
            try (Registration self = registry.register(ServiceInstance.of("payments", "10.0.0.7", 8080));
                    ServicePool payments = registry.pool("payments").build()) {
                payments.awaitReady(Duration.ofSeconds(30)); // the instances have been loaded
                URI uri = payments.call(instance -> instance.uri("/balance")); // send the request here
                System.out.println("Called " + uri);
            }
        }
    }
}
