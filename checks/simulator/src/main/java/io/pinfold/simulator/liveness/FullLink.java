package io.pinfold.simulator.liveness;

import static io.pinfold.simulator.liveness.Stage.SECOND;
import static io.pinfold.simulator.liveness.Stage.SETUP;
import static io.pinfold.simulator.liveness.Stage.STEP;
import static io.pinfold.testing.sim.SimCluster.MILLI;

import io.pinfold.client.AsyncClient;
import io.pinfold.testing.sim.SimCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Narrows the links of a follower, and writes more than they carry. The {@link Stage} requires that the follower does not keep its clients
 * for too long, and this class that it does not send them away too early. Confined to one thread.
 */
final class FullLink {
    private static final int[] MEGABITS = {1, 2, 4, 8};
    private static final int[] VALUE_BYTES = {10_000, 30_000, 100_000};
    private static final long MAX_BURST_BYTES = 11_000_000;

    /** More would make the leader stop reading requests, including pings. */
    private static final int MAX_BYTES_IN_FLIGHT = 3_000_000;

    /** For so long, a sender's window includes what the link has delivered at its former speed. */
    private static final long WINDOW_MEMORY = 2 * SECOND;

    private final Stage stage;
    private final SimCluster cluster;
    private final int member;
    private final int megabits;
    private int leader;
    private int disconnections;
    private long maxLagNanos;
    private long bytesInFlight;
    private long peakBytesInFlight;
    private boolean hasLostLeader;

    FullLink(Stage stage, int member) {
        this.stage = stage;
        this.cluster = stage.cluster;
        this.member = member;
        this.megabits = MEGABITS[cluster.below("link", MEGABITS.length)];
    }

    void run() {
        stage.isStable = false; // a leader that has to begin new log files may hand over
        AsyncClient client = stage.clients
                .connect(List.of(stage.leader()), Clients.DEFAULT_SESSION)
                .async();
        CompletableFuture<?> ready = client.sync("/");
        stage.await("ClientConnects", "open a session", SETUP, ready::isDone);
        stage.pass(WINDOW_MEMORY); // the limit for the data in flight applies to a link of constant speed
        leader = stage.lastElected;
        disconnections = stage.readers.disconnections(List.of(member));
        cluster.members().forEach(other -> stage.hardware.setBandwidth(member, other, megabits));
        stage.behindFullLink = member;
        cluster.say("the links of member " + member + " carry " + megabits + " Mbit/s");

        boolean wasLeaseHeld = stage.clients.silenceBeforeLossNanos().isEmpty();
        upload(client);
        awaitInFlight(0);
        if (wasLeaseHeld && stage.clients.silenceBeforeLossNanos().isPresent()) {
            stage.queueingAtLossNanos = stage.limits.without(member).transmit(peakBytesInFlight);
        }
        long last = cluster.view().applied().get(stage.leader() - 1);
        long end = cluster.nowNanos() + stage.limits.staleness(member, 0) + 30 * SECOND;
        while (cluster.nowNanos() < end
                && (cluster.view().applied().get(member - 1) < last || stage.readers.lagNanos(member) > 5 * SECOND)) {
            pass(STEP);
        }
        pass(SECOND); // the reader sees that it has caught up, before the limit of the faster link applies

        stage.conditions.applyThrottles(stage.hardware);
        stage.await(
                "CatchUp",
                "store a burst",
                SETUP,
                () -> stage.limits.usable().stream()
                        .allMatch(usable -> cluster.view().forcedZxid(usable) >= last));
        stage.settle();
    }

    /** A load just above the link's speed may come first, so that the queue grows slowly. Then a burst fills the link for up to 45 s. */
    private void upload(AsyncClient client) {
        long bytesPerSecond = megabits * 125_000L;
        byte[] small = new byte[(int) (bytesPerSecond * STEP / SECOND * 21 / 20)];
        for (int i = cluster.below("link", 2) * 300; i > 0; i--) {
            write(client, small);
            pass(STEP);
        }
        long burstBytes = Math.min(MAX_BURST_BYTES, (3 + cluster.below("link", 43)) * bytesPerSecond);
        byte[] value = new byte[VALUE_BYTES[cluster.below("link", VALUE_BYTES.length)]];
        for (long sent = 0; sent < burstBytes; sent += value.length) {
            write(client, value);
        }
        write(client, new byte[1]);
    }

    private void write(AsyncClient client, byte[] value) {
        awaitInFlight(MAX_BYTES_IN_FLIGHT - value.length);
        bytesInFlight += value.length;
        peakBytesInFlight = Math.max(peakBytesInFlight, bytesInFlight);
        var _ = client.set("/", value, -1).whenComplete((stat, failure) -> bytesInFlight -= value.length);
    }

    private void awaitInFlight(long bytes) {
        long end = cluster.nowNanos() + SETUP;
        while (bytesInFlight > bytes) {
            stage.require("CommitRate", cluster.nowNanos() < end, "the members do not commit a burst");
            pass(STEP);
        }
    }

    private void pass(long nanos) {
        stage.pass(nanos);
        hasLostLeader |= !stage.isServed() || leader != stage.lastElected;
        maxLagNanos = Math.max(maxLagNanos, stage.readers.lagNanos(member));
        boolean isKept = stage.readers.disconnections(List.of(member)) == disconnections;
        stage.require(
                "ConnectionKept",
                isKept || maxLagNanos + Readers.PRECISION + STEP >= stage.limits.toleratedLag(member, leader),
                hasLostLeader,
                "member " + member + " disconnected a reader after a lag of only " + maxLagNanos / MILLI + " ms");
    }
}
