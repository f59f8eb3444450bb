package io.pinfold.testing.curator;

import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import io.pinfold.testing.FaultProxy;
import io.pinfold.testing.kit.LiveEnsemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ensemble that clients reach through proxies on the ports of its instances. When it stops, it leaves its data in
 * their directories, from which the next start recovers it. Thread-safe: guarded by a lock.
 */
final class ProxiedEnsemble {
    private final List<InstanceSpec> instances;
    private final TestingFaults faults = new TestingFaults(this);
    private final ReentrantLock guard = new ReentrantLock();
    private volatile @Nullable LiveEnsemble running;
    /** By member; those of the last run if the ensemble is stopped, because they keep the pending drops. */
    private volatile List<FaultProxy> network = List.of();

    private boolean closed;

    ProxiedEnsemble(List<InstanceSpec> instances) {
        this.instances = instances;
    }

    List<InstanceSpec> instances() {
        return instances;
    }

    TestingFaults faults() {
        return faults;
    }

    LiveEnsemble running() {
        LiveEnsemble present = running;
        if (present == null) {
            throw new IllegalStateException("The test server is not running; call start() or restart() first");
        }
        return present;
    }

    /** {@return the proxy to the first member, which shares its pending drops with the others} */
    FaultProxy network() {
        running();
        return network.get(0);
    }

    /** {@return the number of a member, or 0 if the instance does not belong to this ensemble} */
    int memberAt(InstanceSpec instance) {
        return instances.indexOf(instance) + 1;
    }

    @Nullable
    InstanceSpec connectionOf(long session) {
        for (int i = 0; i < network.size(); i++) {
            if (network.get(i).connects(session)) {
                return instances.get(i);
            }
        }
        return null;
    }

    /** Returns whether it was stopped before. */
    boolean start() throws IOException, InterruptedException {
        guard.lock();
        try {
            if (closed) {
                throw new IllegalStateException("The test server was closed, which deletes its data; create a new one");
            }
            if (running != null) {
                return false;
            }
            LiveEnsemble started = LiveEnsemble.start(instances.size(), this::configure);
            try {
                network = openPorts(started);
            } catch (UncheckedIOException e) {
                started.close();
                throw new IOException(e.getMessage(), e.getCause());
            }
            running = started;
            return true;
        } finally {
            guard.unlock();
        }
    }

    private ServerConfig configure(ServerConfig config) {
        InstanceSpec instance = instances.get(config.memberId() - 1);
        ServerConfig changed = config.withDataDir(instance.getDataDirectory().toPath())
                .withForceSync(false)
                .withPolicy(ServicePolicy.defaults().withExtendedTypes(true));
        if (instance.getTickTime() > 0) {
            Duration tick = Duration.ofMillis(instance.getTickTime());
            changed = changed.withTickTime(tick)
                    .withMinSessionTimeout(tick.multipliedBy(2))
                    .withMaxSessionTimeout(tick.multipliedBy(20));
        }
        return instance.getMaxClientCnxns() < 0 ? changed : changed.withMaxClientCnxns(instance.getMaxClientCnxns());
    }

    private List<FaultProxy> openPorts(LiveEnsemble started) {
        List<FaultProxy> opened = new ArrayList<>();
        FaultProxy sibling = network.isEmpty() ? null : network.get(0);
        try {
            for (int i = 0; i < instances.size(); i++) {
                int upstream = started.servers().server(i + 1).clientPort();
                int port = instances.get(i).getPort();
                sibling = sibling == null ? FaultProxy.to(upstream, port) : sibling.beside(upstream, port);
                opened.add(sibling);
            }
            return List.copyOf(opened);
        } finally {
            if (opened.size() < instances.size()) {
                opened.forEach(FaultProxy::close);
            }
        }
    }

    void stop() {
        guard.lock();
        try {
            LiveEnsemble stopping = running;
            if (stopping != null) {
                running = null;
                network.forEach(FaultProxy::close);
                stopping.close();
            }
        } finally {
            guard.unlock();
        }
    }

    void close() throws IOException {
        guard.lock();
        try {
            stop();
            closed = true;
            for (InstanceSpec instance : instances) {
                if (instance.deleteDataDirectoryOnClose()) {
                    delete(instance.getDataDirectory().toPath());
                }
            }
        } finally {
            guard.unlock();
        }
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
