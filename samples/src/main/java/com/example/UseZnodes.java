package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Op;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import java.time.Duration;

public class UseZnodes {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.builder("127.0.0.1:2181")
                .operationTimeout(Duration.ofSeconds(5))
                .closeAtShutdown()
                .build()) {
            client.create("/greeting", "hello".getBytes(UTF_8));
            Node greeting = client.get("/greeting", event -> System.out.println("Event: " + event.type()));
            client.set("/greeting", "hello again".getBytes(UTF_8), greeting.version()); // fails if it was changed
            client.multi(Op.create("/farewell", new byte[0]), Op.delete("/greeting")); // both or neither
            System.out.println("Znodes: " + client.children("/"));
        }
    }
}
