package com.example.migration;

import java.io.Closeable;
import java.io.IOException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.x.discovery.ServiceCache;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;

/** Before: an instance of a service that knows the capacity of all instances. */
final class CuratorPayments implements Closeable {
    private final ServiceDiscovery<Capacity> discovery;
    private final ServiceCache<Capacity> cache;

    CuratorPayments(CuratorFramework client, String address, int cores) throws Exception {
        discovery = ServiceDiscoveryBuilder.builder(Capacity.class)
                .client(client)
                .basePath("/services")
                .build();
        discovery.start();
        discovery.registerService(ServiceInstance.<Capacity>builder()
                .name("payments")
                .address(address)
                .port(8080)
                .payload(new Capacity(cores))
                .build());
        cache = discovery.serviceCacheBuilder().name("payments").build();
        cache.start();
    }

    int totalCores() {
        return cache.getInstances().stream()
                .mapToInt(instance -> instance.getPayload().cores())
                .sum();
    }

    @Override
    public void close() throws IOException {
        cache.close();
        discovery.close();
    }
}
