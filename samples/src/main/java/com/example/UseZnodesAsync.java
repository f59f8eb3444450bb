package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.AsyncClient;
import io.pinfold.client.PinfoldClient;
import java.util.concurrent.CompletableFuture;

/** Creates and reads a znode without blocking a thread. */
public class UseZnodesAsync {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            AsyncClient async = client.async();
            CompletableFuture<String> text = async.create("/motto", "one at a time".getBytes(UTF_8))
                    .thenCompose(created -> async.get("/motto"))
                    .thenApply(node -> new String(node.data(), UTF_8));
            System.out.println("Motto: " + text.join());
        }
    }
}
