package com.example;

import io.pinfold.client.PinfoldClient;
import io.pinfold.groups.DistributedBarrier;
import io.pinfold.groups.DistributedDoubleBarrier;
import io.pinfold.groups.DistributedLatch;
import io.pinfold.groups.DoubleBarrierEntry;

public class ImportTogether {
    public static void main(String[] args) throws InterruptedException {
        try (PinfoldClient client = PinfoldClient.connect("127.0.0.1:2181")) {
            DistributedBarrier gate = DistributedBarrier.at(client, "/gates/import");
            gate.lower(); // from now on awaitRaised() waits
            System.out.println("Preparing");
            gate.raise(); // all waiting processes continue

            DistributedDoubleBarrier barrier = DistributedDoubleBarrier.at(client, "/barriers/import-17", 3);
            DoubleBarrierEntry entry = barrier.enter(); // waits until three processes are here
            try {
                System.out.println("Importing");
            } finally {
                entry.leave(); // waits until all three are done
            }

            DistributedLatch parts = DistributedLatch.open(client, "/latches/import-17", 3);
            parts.countDown(args[0]); // a name is counted only once
            parts.await(); // waits until three names are counted
            System.out.println("All parts are imported");
        }
    }
}
