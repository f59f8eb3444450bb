package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.ConfigValue;
import io.pinfold.framework.Codec;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

public class FollowSettings {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                ConfigTree config = ConfigTree.at(client, "/config/shop")) {
            config.awaitReady(Duration.ofSeconds(30)); // the settings are in memory
            ConfigValue<Integer> limit = config.value("cart/limit", Codec.INT_TEXT, 50, n -> n > 0); // 50 if not set
            System.out.println("Limit: " + limit.get()); // from memory
            limit.onChange((old, now) -> System.out.println("New limit: " + now));
            new CountDownLatch(1).await(); // until the thread is interrupted
        }
    }
}
