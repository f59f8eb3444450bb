package io.pinfold.packaging;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.IdGenerator;
import io.pinfold.locks.DistributedLock;
import io.pinfold.tls.TlsConfig;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;

/** An application in a pod. It holds a lock, and prints IDs that cost one write each. After a failure, it takes the lock again. */
final class OrderIdsMain {
    /** Keeps the result independent of how fast the machine restarts pods. */
    static final int TIMEOUT_MILLIS = 900_000;

    private static final long WRITE_INTERVAL_MILLIS = 250;

    private OrderIdsMain() {}

    /** Takes the connect string as its argument. */
    public static void main(String[] args) throws InterruptedException {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        PrintStream out = System.out;
        TlsConfig tls = TlsConfig.defaults()
                .withTrust(Path.of("/tls/ca.crt"))
                .withIdentity(Path.of("/tls/tls.crt"), Path.of("/tls/tls.key"));
        try (PinfoldClient client = PinfoldClient.builder(args[0])
                        .tls(tls)
                        .sessionTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
                        .operationTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
                        .build();
                IdGenerator ids = IdGenerator.blocksOf(1, client, "/ids/orders")) {
            while (true) {
                try {
                    DistributedLock.at(client, "/lock").withLock(lease -> {
                        out.println("event locked");
                        while (true) {
                            out.println("id " + ids.next());
                            lease.ensureHeld();
                            Thread.sleep(WRITE_INTERVAL_MILLIS);
                        }
                    });
                } catch (PinfoldException e) {
                    out.println("event failed " + e);
                }
            }
        }
    }
}
