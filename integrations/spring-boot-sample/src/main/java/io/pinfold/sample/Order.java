package io.pinfold.sample;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** An order of one product. */
@Entity(name = "CustomerOrder")
@Table(name = "orders")
class Order {
    enum Status {
        PLACED,
        QUEUED,
        SHIPPED
    }

    /** Chosen by the customer's client, so that it can repeat a request whose response was lost. */
    @Id
    private String id = "";

    private String product = "";
    private int units;

    @Enumerated(EnumType.STRING)
    private Status status = Status.PLACED;

    /** Called by JPA. */
    Order() {}

    Order(String id, String product, int units) {
        this.id = id;
        this.product = product;
        this.units = units;
    }

    public String id() {
        return id;
    }

    public String product() {
        return product;
    }

    public int units() {
        return units;
    }

    public Status status() {
        return status;
    }
}
