package io.pinfold.sample;

import io.pinfold.PinfoldException;
import io.pinfold.spring.Live;
import io.pinfold.spring.LockNotAcquiredException;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP interface of the service. */
@RestController
record OrderController(Orders orders, ProductRepository products, Live<OrderLimits> liveLimits) {
    @PutMapping("/orders/{id}")
    ResponseEntity<String> place(@PathVariable String id, @RequestParam String product, @RequestParam int units) {
        OrderLimits limits = liveLimits.get();
        if (units < limits.minUnits() || units > limits.maxUnits()) {
            return ResponseEntity.badRequest()
                    .body("Order " + limits.minUnits() + " to " + limits.maxUnits() + " units\n");
        }
        return orders.place(new Order(id, product, units))
                ? ResponseEntity.ok("Placed\n")
                : ResponseEntity.status(HttpStatus.CONFLICT).body("Out of stock\n");
    }

    @GetMapping("/products")
    List<ProductRepository.Summary> summaries() {
        return products.summaries();
    }

    /** The client may repeat the request, because an order is placed only once. */
    @ExceptionHandler({LockNotAcquiredException.class, PinfoldException.class})
    ResponseEntity<String> unavailable() {
        return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).body("Try again\n");
    }
}
