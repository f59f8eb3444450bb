package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedRateLimiter;
import java.time.Duration;

public class CallPartner {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedRateLimiter partner =
                    DistributedRateLimiter.at(client, "/limits/partner", 2, Duration.ofSeconds(1));
            for (int call = 1; call <= 3; call++) {
                partner.acquire(); // the third call waits for a second
                System.out.println("Sending call " + call);
            }
        }
    }
}
