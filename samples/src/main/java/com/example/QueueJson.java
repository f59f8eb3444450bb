package com.example;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Stores the items of a queue as JSON. */
public class QueueJson {
    record Order(String id, int quantity) {}

    static <T> Codec<T> json(ObjectMapper mapper, Class<T> type) {
        return Codec.of(
                value -> {
                    try {
                        return mapper.writeValueAsBytes(value);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                bytes -> {
                    try {
                        return mapper.readValue(bytes, type);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            Codec<Order> codec = json(new ObjectMapper(), Order.class);
            try (WorkQueue<Order> orders = WorkQueue.at(client, "/queues/json-orders", codec)) {
                orders.put(new Order("42", 3));
                try (Delivery<Order> order = orders.take()) {
                    System.out.println("Received " + order.item());
                    order.ack();
                }
            }
        }
    }
}
