package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import java.util.concurrent.CompletableFuture;

/** Updates a setting without blocking a thread. */
public class ChangeSettingsAsync {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                ConfigTree config = ConfigTree.at(client, "/config/outlet")) {
            CompletableFuture<Void> raised = config.updateAsync("cart/limit", Codec.INT_TEXT, 50, limit -> limit + 10)
                    .thenAccept(limit -> System.out.println("Raised the limit to " + limit.value()));
            raised.join();
        }
    }
}
