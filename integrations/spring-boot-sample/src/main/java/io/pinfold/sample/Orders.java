package io.pinfold.sample;

import io.pinfold.spring.CurrentLock;
import io.pinfold.spring.WithLock;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

/** Takes orders. Without the lock, two instances could read the same stock, and one of their orders would fail. */
@Service
class Orders {
    private final OrderRepository orders;
    private final ProductRepository products;

    Orders(OrderRepository orders, ProductRepository products) {
        this.orders = orders;
        this.products = products;
    }

    /** {@return whether the order is placed, by this call or by an earlier one} */
    @WithLock(value = "stock", key = "#order.product", timeout = "10s")
    @Transactional
    public boolean place(Order order) {
        if (orders.existsById(order.id())) {
            return true;
        }
        Product product = products.findById(order.product()).orElse(null);
        if (product == null || product.stock() < order.units()) {
            return false;
        }
        product.take(order.units(), CurrentLock.lease().orElseThrow().fencingToken());
        orders.save(order);
        return true;
    }
}
