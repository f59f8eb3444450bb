package io.pinfold.sample;

import io.pinfold.queue.WorkQueue;
import io.pinfold.spring.LeaderOnly;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Ships each order once. The table of orders is the outbox of the queue, so a crash after a commit loses no shipment. */
@Service
class Shipping {
    record Shipment(String order, String product, int units) {}

    private final OrderRepository orders;
    private final ProductRepository products;
    private final WorkQueue<Shipment> shipments;

    Shipping(OrderRepository orders, ProductRepository products, WorkQueue<Shipment> shipments) {
        this.orders = orders;
        this.products = products;
        this.shipments = shipments;
    }

    @Scheduled(fixedDelay = 500)
    @LeaderOnly
    public void enqueueNewOrders() throws InterruptedException, ExecutionException {
        Map<String, Future<?>> puts = new LinkedHashMap<>();
        for (Order order : orders.findFirst500ByStatus(Order.Status.PLACED)) {
            puts.put(order.id(), shipments.putAsync(new Shipment(order.id(), order.product(), order.units())));
        }
        for (var put : puts.entrySet()) {
            put.getValue().get();
            orders.markQueued(put.getKey());
        }
    }

    @Transactional
    public void ship(Shipment shipment) {
        if (orders.markShipped(shipment.order()) == 1) {
            products.addShipped(shipment.product(), shipment.units());
        }
    }
}
