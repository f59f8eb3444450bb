package com.example;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.config.Migrations;
import io.pinfold.config.Publication;
import io.pinfold.config.Rollout;
import io.pinfold.framework.Codec;
import java.util.List;
import java.util.Map;

public class ChangeSettings {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                ConfigTree config = ConfigTree.at(client, "/config/shop")) {
            Publication change = config.publish(
                    Map.of("cart/limit", Codec.INT_TEXT.encode(60), "cart/currency", Codec.TEXT.encode("EUR")));
            change.undo(); // restores both keys

            Rollout<Integer> rollout = config.rollout("cart/limit", Codec.INT_TEXT);
            rollout.stage(80, 10); // for 10% of the processes
            rollout.finish(); // for all processes; withdraw() cancels the rollout instead

            List<String> done = Migrations.at(client, "/config/shop-migrations")
                    .step("1-tax", List.of(Op.create("/config/shop/tax", Codec.INT_TEXT.encode(19))))
                    .run();
            System.out.println("Migrated: " + done);
        }
    }
}
