package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The state of the shipment of one order. */
@Entity
public class Shipment {
    @Id
    public String orderId;

    public boolean sent;
}
