package com.example.shop;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedLock;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.ServiceUnavailableException;
import java.time.Duration;

/** Quarkus runs a method that returns a Uni on an event loop, and the other methods in worker threads. */
@Path("/")
public class ShopResource {
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

    @Inject
    PinfoldClient client;

    @Inject
    LeasedTransactions transactions;

    @Inject
    ReactiveLocks reactiveLocks;

    @Inject
    Shop shop;

    @Inject
    BackgroundTasks background;

    @POST
    @Path("sales/{product}")
    public void sell(String product) throws InterruptedException {
        DistributedLock lock = DistributedLock.at(client, "/shop/locks/" + ZnodePath.escape(product));
        if (!transactions.tryWithLock(lock, LOCK_TIMEOUT, lease -> shop.sell(product))) {
            throw new ServiceUnavailableException();
        }
    }

    @GET
    @Path("sales/{product}")
    public long sold(String product) {
        return shop.sold(product);
    }

    @POST
    @Path("shipments/{orderId}")
    public void ship(String orderId) throws InterruptedException {
        background.shipments.put(orderId);
    }

    @POST
    @Path("reorders/{product}")
    public Uni<String> reorder(String product) {
        DistributedLock lock = DistributedLock.at(client, "/shop/reorders/" + ZnodePath.escape(product));
        return reactiveLocks.withLock(lock, lease -> callSupplier(product, lease.fencingToken()));
    }

    /** Stands in for a reactive client of another service. */
    private static Uni<String> callSupplier(String product, long fencingToken) {
        return Uni.createFrom()
                .item("Reordered " + product + " with the token " + fencingToken)
                .onItem()
                .delayIt()
                .by(Duration.ofMillis(100));
    }
}
