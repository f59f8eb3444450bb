package io.pinfold.sample;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import org.springframework.dao.ConcurrencyFailureException;

/** A product and its stock, which changes only under the product's lock. */
@Entity
@Table(name = "products")
class Product {
    @Id
    private String name = "";

    private int stock;
    /** The fencing token of the last holder that changed the stock. */
    private long token;

    @Version
    @SuppressWarnings("unused") // JPA reads it
    private long version;

    String name() {
        return name;
    }

    int stock() {
        return stock;
    }

    void take(int units, long fencingToken) {
        if (fencingToken < token) {
            throw new ConcurrencyFailureException("Another holder of the lock has changed " + name);
        }
        token = fencingToken;
        stock -= units;
    }
}
