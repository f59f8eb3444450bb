package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Joins a group without blocking a thread. */
public class JoinWorkersAsync {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                Group<String> workers = Group.at(client, "/groups/packers", Codec.TEXT)) {
            workers.onChange(
                    change -> System.out.println("Workers: " + workers.members().ids()));
            CompletableFuture<Membership<String>> joined = workers.joinAsync("worker-8", "10.0.0.8:8080");
            try (Membership<String> self = joined.join()) {
                new CountDownLatch(1).await(); // until the thread is interrupted
            }
        }
    }
}
