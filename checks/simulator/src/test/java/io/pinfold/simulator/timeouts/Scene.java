package io.pinfold.simulator.timeouts;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.framework.Waiting;
import io.pinfold.testing.sim.EnsembleSetup;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.Hardware;
import io.pinfold.testing.sim.Programs;
import io.pinfold.testing.sim.SimClientEnvironment;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** One simulated server that can be silent, absent or slow, and clients with the default timeouts. */
final class Scene {
    static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(15);
    private static final int MEMBER = 1;

    /** A test, which may block in simulated time. */
    interface Story {
        void in(Scene scene) throws Exception;
    }

    private final Hardware hardware = new Hardware();
    private final SimCluster cluster = SimCluster.on(hardware, 1, EnsembleSetup.of(1));
    private final FaultInjector faults = new FaultInjector(cluster);
    private int clients;

    static void run(Story story) throws Exception {
        Scene scene = new Scene();
        Programs programs = new Programs(scene.cluster);
        scene.setFsync(Duration.ofMillis(1));
        try {
            programs.run("test", () -> {
                scene.advance(Duration.ofSeconds(2));
                story.in(scene);
            });
        } finally {
            programs.end();
        }
    }

    /** {@return a client that has only begun to connect} */
    PinfoldClient newClient() {
        return newClient(UnaryOperator.identity());
    }

    PinfoldClient newClient(UnaryOperator<ClientBuilder> settings) {
        return settings.apply(PinfoldClient.builder(SimClientEnvironment.connectString(cluster)))
                .build(new SimClientEnvironment(cluster, "client-" + ++clients));
    }

    PinfoldClient connectedClient() {
        PinfoldClient client = newClient();
        client.awaitConnected(OPERATION_TIMEOUT);
        return client;
    }

    void setFsync(Duration time) {
        hardware.setFsync(MEMBER, time.toNanos());
    }

    /** The server keeps its connections, but answers nothing for a time. */
    void pauseServer(Duration time) {
        faults.pause(MEMBER, time.toNanos());
    }

    /** Returns when the client knows that the server is gone. */
    void killServer(PinfoldClient client) throws InterruptedException {
        faults.kill(MEMBER);
        while (client.session().state() == SessionState.CONNECTED) {
            advance(Duration.ofMillis(10));
        }
    }

    void restartServer() {
        faults.start(MEMBER);
    }

    void advance(Duration time) throws InterruptedException {
        Waiting.atMost(new CompletableFuture<Void>(), time);
    }

    Duration now() {
        return Duration.ofNanos(cluster.nowNanos());
    }
}
