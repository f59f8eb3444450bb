package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Delivery;
import io.pinfold.queue.WorkQueue;

public class PackOrders {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                WorkQueue<String> orders = WorkQueue.at(client, "/queues/orders", Codec.TEXT)) {
            orders.put("42"); // adds the item exactly once
            try (Delivery<String> order = orders.take()) { // waits for an item
                System.out.println("Packing order " + order.item() + " with token " + order.fencingToken());
                order.ack(); // removes the item; without this call it is redelivered
            }
        }
    }
}
