package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.groups.Group;
import io.pinfold.groups.Membership;
import java.time.Duration;

public class JoinWorkers {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181");
                Group<String> workers = Group.at(client, "/groups/workers", Codec.TEXT);
                Membership<String> self = workers.join("worker-7", "10.0.0.7:8080", Duration.ofMinutes(1))) {
            workers.awaitSize(1, Duration.ofSeconds(30))
                    .ifPresent(members -> System.out.println("Members: " + members.ids()));
        }
    }
}
