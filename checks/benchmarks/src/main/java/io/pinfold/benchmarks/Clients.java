package io.pinfold.benchmarks;

import io.pinfold.bench.Load;
import io.pinfold.bench.Workload;
import io.pinfold.bench.ZnodeLoad;
import io.pinfold.client.PinfoldClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Connected clients of one product. Confined to one thread. */
interface Clients extends AutoCloseable {
    /** How long servers may take to start. */
    Duration START = Duration.ofSeconds(60);

    /** What the clients do. */
    record Options(int count, int depth, int size, int readPercent) {}

    /** Begins with a workload, after the end of the one before. */
    Load start(Workload workload);

    /** Ends the workload. */
    void end();

    @Override
    void close();

    /** {@return clients that are connected} */
    static Clients connect(Product product, String addresses, Options options) {
        return product == Product.ETCD ? new EtcdClients(addresses, options) : znodes(addresses, options, null);
    }

    /** {@return connected clients of Pinfold or ZooKeeper, in plaintext if {@code tls} is null} */
    static Clients znodes(String addresses, Options options, @Nullable MutualTls tls) {
        List<PinfoldClient> clients = new ArrayList<>();
        for (int i = 0; i < options.count; i++) {
            clients.add(MutualTls.pinfoldClient(addresses, tls)
                    .operationTimeout(START)
                    .build());
        }
        ZnodeLoad load = ZnodeLoad.open(
                clients, new ZnodeLoad.Options("/benchmark", options.depth, options.size, options.readPercent));
        return new Clients() {
            @Override
            public Load start(Workload workload) {
                return load.start(workload);
            }

            @Override
            public void end() {
                load.end();
            }

            @Override
            public void close() {
                load.close();
            }
        };
    }
}
