package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.queue.Consumption;
import io.pinfold.queue.WorkQueue;
import java.util.concurrent.CountDownLatch;

public class PackManyOrders {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                WorkQueue<String> orders = WorkQueue.at(client, "/queues/orders", Codec.TEXT)) {
            orders.put("41"); // adds the item exactly once
            // Up to four handlers run at once. Returning acknowledges the item; throwing redelivers it.
            try (Consumption workers = orders.consume(4, order -> System.out.println("Packing " + order.item()))) {
                new CountDownLatch(1).await(); // until the thread is interrupted
            }
        }
    }
}
