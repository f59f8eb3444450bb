package io.pinfold.queue;

import io.pinfold.client.ClientObserver;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.ClientEnvironment;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.framework.Waiting;
import io.pinfold.testing.kit.Body;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.Hardware;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** One simulated server with a near client, and a distant one whose round trip is fixed. Confined to the simulation. */
final class SlowLink {
    /** A test, which may block in simulated time. */
    interface Story {
        void on(SlowLink link) throws Exception;
    }

    /** What a call of the distant client had to wait for, and what it sent. */
    record Cost(long roundTrips, int requests) {}

    final PinfoldClient near;
    final PinfoldClient distant;
    private final Hardware hardware = new Hardware();
    private final SimCluster cluster = SimCluster.on(hardware, 1, EnsembleSetup.of(1));
    private final SimClientEnvironment distantProcess = new SimClientEnvironment(cluster, "distant");
    private final Duration roundTrip;
    private int requests;

    private SlowLink(Duration roundTrip) {
        this.roundTrip = roundTrip;
        String server = SimClientEnvironment.connectString(cluster);
        this.near = PinfoldClient.builder(server).build(new SimClientEnvironment(cluster, "near"));
        ClientObserver counter = new ClientObserver() {
            @Override
            public void called(Call call) {
                requests++;
            }
        };
        this.distant =
                PinfoldClient.builder(server).observer(counter).build(new DistantProcess(distantProcess, roundTrip));
    }

    static void run(Duration roundTrip, Story story) throws Exception {
        SlowLink link = new SlowLink(roundTrip);
        Programs programs = new Programs(link.cluster);
        try {
            programs.run("test", () -> story.on(link));
        } finally {
            programs.end();
        }
    }

    Duration now() {
        return Duration.ofNanos(cluster.nowNanos());
    }

    void advance(Duration time) throws InterruptedException {
        Waiting.atMost(new CompletableFuture<Void>(), time);
    }

    /** Sets the distant client's wall clock to the server's time. Simulated clients begin in 1970. */
    void synchronizeClocks() {
        distantProcess.setWallClockForward(Clocks.lag(near).toMillis());
    }

    void setFsync(Duration time) {
        hardware.setFsync(1, time.toNanos());
    }

    /** The server keeps its connections, but answers nothing for a time. */
    void pauseServer(Duration time) {
        new FaultInjector(cluster).pause(1, time.toNanos());
    }

    /** {@return the cost of a call after a pause that outdates the size check} */
    Cost afterIdling(Body call) throws Exception {
        advance(Duration.ofSeconds(3));
        requests = 0;
        Duration start = now();
        call.run();
        long roundTrips = now().minus(start).dividedBy(roundTrip);
        advance(roundTrip.multipliedBy(2));
        return new Cost(roundTrips, requests);
    }

    /** Spends the whole round trip on the way to the server. */
    private record DistantProcess(ClientEnvironment process, Duration roundTrip) implements ClientEnvironment {
        @Override
        public ServerConnection connect(String host, int port, ServerConnectionListener listener) {
            ServerConnection connection = process.connect(host, port, listener);
            return new ServerConnection() {
                @Override
                public void send(byte[] bytes, int length) {
                    byte[] copy = Arrays.copyOf(bytes, length);
                    process.schedule(roundTrip.toNanos(), () -> connection.send(copy, length));
                }

                @Override
                public void close() {
                    connection.close();
                }
            };
        }

        @Override
        public long nanoTime() {
            return process.nanoTime();
        }

        @Override
        public long wallMillis() {
            return process.wallMillis();
        }

        @Override
        public void execute(Runnable task) {
            process.execute(task);
        }

        @Override
        public Cancellable schedule(long delayNanos, Runnable task) {
            return process.schedule(delayNanos, task);
        }

        @Override
        public Executor callbacks() {
            return process.callbacks();
        }

        @Override
        public long randomLong() {
            return process.randomLong();
        }

        @Override
        public String processName() {
            return process.processName();
        }

        @Override
        public void close() {
            process.close();
        }
    }
}
