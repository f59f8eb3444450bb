package com.example.shop;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** The latest result of a periodic report. */
@Entity
public class Report {
    @Id
    public String name;

    /** The number of the period in which it was written. */
    public long slot;

    public long total;
}
