package com.example.shop;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.transaction.Transactional;

/** The application's database code, which does not use Pinfold. */
@ApplicationScoped
@Transactional
public class Shop {
    private final EntityManager entities;

    Shop(EntityManager entities) {
        this.entities = entities;
    }

    /** Reads and then writes, so concurrent calls lose updates unless they hold a lock. */
    public void sell(String product) {
        Stock stock = new Stock();
        stock.product = product;
        stock.sold = sold(product) + 1;
        entities.merge(stock);
    }

    public long sold(String product) {
        Stock stock = entities.find(Stock.class, product);
        return stock == null ? 0 : stock.sold;
    }

    /** Is idempotent, because a queue item can be delivered again. */
    public void ship(String orderId) {
        Shipment shipment = new Shipment();
        shipment.orderId = orderId;
        shipment.sent = true;
        entities.merge(shipment);
    }

    public boolean isShipped(String orderId) {
        Shipment shipment = entities.find(Shipment.class, orderId);
        return shipment != null && shipment.sent;
    }

    public void reportSales(long slot) {
        Report report = new Report();
        report.name = "sales";
        report.slot = slot;
        report.total = entities.createQuery("select coalesce(sum(sold), 0) from Stock", Long.class)
                .getSingleResult();
        entities.merge(report);
    }
}
