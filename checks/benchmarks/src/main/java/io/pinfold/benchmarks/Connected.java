package io.pinfold.benchmarks;

import io.pinfold.client.PinfoldClient;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryForever;

/**
 * Connects the clients of trials one after another, so that no stopwatch includes a connection. ZooKeeper drops the connections
 * of a burst that exceed its backlog of 50, and TCP repeats them only after a second. Stateless.
 */
final class Connected {
    private Connected() {}

    static PinfoldClient pinfold(String servers) {
        return pinfold(PinfoldClient.connect(servers));
    }

    /** {@return the client, when it has a session} */
    static PinfoldClient pinfold(PinfoldClient client) {
        client.awaitConnected(Clients.START);
        return client;
    }

    static CuratorFramework curator(String servers) {
        return curator(CuratorFrameworkFactory.newClient(servers, 30_000, 30_000, new RetryForever(50)));
    }

    /** Starts a client. {@return the client, when it has a session} */
    static CuratorFramework curator(CuratorFramework client) {
        client.start();
        try {
            if (client.blockUntilConnected((int) Clients.START.toSeconds(), TimeUnit.SECONDS)) {
                return client;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the trial was cancelled, and ends with the exception below
        }
        client.close();
        throw new IllegalStateException("Curator has not connected");
    }
}
