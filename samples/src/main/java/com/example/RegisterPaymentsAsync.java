package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.Registration;
import io.pinfold.groups.ServiceInstance;
import io.pinfold.groups.ServiceRegistry;
import java.util.concurrent.CompletableFuture;

/** Registers and drains a service instance without blocking a thread. */
public class RegisterPaymentsAsync {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            ServiceRegistry registry = ServiceRegistry.at(client, "/services");
            CompletableFuture<Registration> registered =
                    registry.registerAsync(ServiceInstance.of("refunds", "10.0.0.7", 8080));
            // At shutdown: drain the instance, then remove it.
            CompletableFuture<Void> removed = registered.thenCompose(self ->
                    self.update(instance -> instance.withEnabled(false)).thenCompose(drained -> self.closeAsync()));
            removed.join();
            System.out.println("Drained and removed");
        }
    }
}
