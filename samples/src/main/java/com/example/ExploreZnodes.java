package com.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.BadVersionException;
import io.pinfold.CreateMode;
import io.pinfold.Op;
import io.pinfold.WatchEvent;
import io.pinfold.client.Created;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import java.util.concurrent.CompletableFuture;

/** Shows the data model: znodes, versions, ephemeral and sequential znodes, watches and transactions. */
public class ExploreZnodes {
    public static void main(String[] args) {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            client.create("/shop", new byte[0]);
            client.create("/shop/status", "open".getBytes(UTF_8));
            Node status = client.get("/shop/status");
            System.out.println(new String(status.data(), UTF_8) + ", version " + status.version()); // open, version 0

            client.set("/shop/status", "busy".getBytes(UTF_8), status.version()); // the version is now 1
            try {
                client.set("/shop/status", "closed".getBytes(UTF_8), status.version());
            } catch (BadVersionException e) {
                System.out.println("The status has changed since it was read");
            }

            Created till = client.create("/shop/till-", new byte[0], CreateMode.EPHEMERAL_SEQUENTIAL);
            System.out.println("Created " + till.path()); // /shop/till-0000000001

            CompletableFuture<WatchEvent.Type> change = new CompletableFuture<>();
            client.get("/shop/status", event -> change.complete(event.type()));
            client.set("/shop/status", "closed".getBytes(UTF_8));
            System.out.println("Event: " + change.join()); // NODE_DATA_CHANGED

            client.multi(Op.delete("/shop/status"), Op.create("/shop/notice", "moved".getBytes(UTF_8)));
        }
    }
}
