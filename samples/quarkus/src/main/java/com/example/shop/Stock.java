package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The number of units that were sold of one product. */
@Entity
public class Stock {
    @Id
    public String product;

    public long sold;
}
