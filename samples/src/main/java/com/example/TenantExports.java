package com.example;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.locks.DistributedSemaphore;

/** Limits how many exports each tenant runs at the same time, according to a plan that can change. */
public class TenantExports {
    private final PinfoldClient client;

    public TenantExports(PinfoldClient client) {
        this.client = client;
    }

    public void setPlan(String tenant, int parallelExports) { // also when the tenant signs up
        exportsOf(tenant).resize(parallelExports);
    }

    public void export(String tenant, Runnable work) throws InterruptedException {
        exportsOf(tenant).withLock(_ -> work.run());
    }

    private DistributedSemaphore exportsOf(String tenant) {
        return DistributedSemaphore.at(client, "/exports/" + ZnodePath.escape(tenant));
    }
}
