package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.watchdog.Watchdog;
import java.io.IOException;
import java.nio.file.Path;

public class WriteReport {
    public static void main(String[] args) throws IOException, InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            Watchdog.register(client, Path.of(args[0])); // /run/pinfold/sessions
            try (Lease lease = DistributedLock.at(client, "/locks/report").acquire()) {
                System.out.println("Writing the report with token " + lease.fencingToken());
            }
        }
    }
}
