package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.OwnedNode;

public class PublishAddress {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            try (OwnedNode address = OwnedNode.builder(client, "/addresses/worker-7")
                    .data("10.0.0.7:8080".getBytes(UTF_8))
                    .waitWhileOccupied() // waits instead of failing if another client owns the znode
                    .build()) {
                address.created().join();
                System.out.println("Published " + address.path());
            }
        }
    }
}
