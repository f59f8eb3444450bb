package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.NodeChange;
import io.pinfold.framework.WatchedTree;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Keeps a subtree in memory and follows its changes. */
public class FollowRoutes {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            try (WatchedTree routes = WatchedTree.at(client, "/routes")) {
                routes.awaitReady(Duration.ofSeconds(30)); // the first snapshot has been loaded
                System.out.println("Has a route to the EU: "
                        + routes.snapshot().get("/routes/eu").isPresent()); // reads from memory
                routes.onChange(change -> {
                    for (NodeChange node : change.changes()) {
                        System.out.println("Changed: " + node.path());
                    }
                });
                new CountDownLatch(1).await(); // until the thread is interrupted
            }
        }
    }
}
