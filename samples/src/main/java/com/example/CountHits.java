package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.AtomicValue;
import io.pinfold.config.DistributedCounter;
import io.pinfold.config.IdGenerator;
import io.pinfold.framework.Codec;

public class CountHits {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                DistributedCounter hits = DistributedCounter.at(client, "/counters/hits");
                AtomicValue<String> plan = AtomicValue.at(client, "/plan", Codec.TEXT, "1 replica");
                IdGenerator ids = IdGenerator.blocksOf(1_000, client, "/ids/orders")) {
            System.out.println("Hits: " + hits.incrementAndGet());
            System.out.println("Plan: " + plan.update(old -> "3 replicas").value());
            System.out.println("Order id: " + ids.next()); // one request per 1,000 IDs
        }
    }
}
