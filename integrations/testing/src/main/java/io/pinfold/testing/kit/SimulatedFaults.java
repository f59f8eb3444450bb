package io.pinfold.testing.kit;

import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.sim.ClientNetwork;
import io.pinfold.testing.sim.ClusterView;
import io.pinfold.testing.sim.FaultInjector;
import io.pinfold.testing.sim.SimCluster;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** The faults of a simulated ensemble. Confined to the programs of the simulation. */
public final class SimulatedFaults implements Faults {
    private final SimulatedEnsemble ensemble;
    private final FaultInjector faults;
    private final ClusterView view;

    SimulatedFaults(SimulatedEnsemble ensemble, SimCluster cluster) {
        this.ensemble = ensemble;
        this.faults = new FaultInjector(cluster);
        this.view = cluster.view();
    }

    private ClientNetwork network(PinfoldClient client) {
        return ensemble.find(client).network();
    }

    // ---- clients ----

    @Override
    public Drop dropReplyOf(PinfoldClient client, OpType op) {
        ClientNetwork network = network(client);
        return nth -> network.lose(op, nth, false);
    }

    @Override
    public Drop dropRequestOf(PinfoldClient client, OpType op) {
        ClientNetwork network = network(client);
        return nth -> network.lose(op, nth, true);
    }

    /**
     * Reports when a client sends a request, so that a program can act at exactly that moment. Nothing is dropped.
     *
     * @param client the client
     * @param op the kind of request
     * @param nth 1 for the next request of the kind, 2 for the one after it, and so on
     * @return completes when the request was sent
     */
    public CompletableFuture<Void> onRequest(PinfoldClient client, OpType op, int nth) {
        return network(client).observe(op, nth);
    }

    @Override
    public void disconnect(PinfoldClient client) {
        network(client).disconnect();
    }

    @Override
    public void isolate(PinfoldClient client) {
        network(client).isolate(true);
    }

    @Override
    public void restore(PinfoldClient client) {
        network(client).isolate(false);
    }

    @Override
    public void expire(PinfoldClient client) throws InterruptedException {
        ensemble.until(() -> client.session().id() != 0);
        long session = client.session().id();
        isolate(client);
        ensemble.until(() -> !view.hasSession(session));
        restore(client);
    }

    /**
     * Suspends a client's process, like a long pause of the garbage collector or the machine, with all programs that
     * {@linkplain SimulatedEnsemble#start(PinfoldClient, String, Body) were started in it}. Other programs that call
     * the client wait until it resumes. Does not block.
     *
     * @param client the client
     * @param time the duration
     */
    public void pause(PinfoldClient client, Duration time) {
        ensemble.find(client).process().holdUp(time.toNanos());
    }

    /**
     * Sets the wall clock of a client's process forward, as an operator or a time service does.
     *
     * @param client the client
     * @param time by how much; a negative time sets the clock back
     */
    public void setWallClockForward(PinfoldClient client, Duration time) {
        ensemble.find(client).process().setWallClockForward(time.toMillis());
    }

    /**
     * Sets the wall clock of a member's machine forward. The clock keeps its offset when the member restarts.
     *
     * @param member the member's number
     * @param time by how much; a negative time sets the clock back
     */
    public void setWallClockForward(int member, Duration time) {
        faults.jumpWall(member, time.toMillis());
    }

    /**
     * Makes a client's process busy until {@link #heal}: each of its callbacks waits for a thread for a random time, so
     * later callbacks may run earlier. Callbacks of one recipe or listener still run in order.
     *
     * @param client the client
     * @param atMost the longest delay
     */
    public void delayCallbacks(PinfoldClient client, Duration atMost) {
        ensemble.find(client).process().delayCallbacks(atMost.toNanos());
    }

    /**
     * Kills a client's process, with all programs that were started in it. Its connection breaks, and its session
     * expires after its timeout. The client cannot be used afterwards.
     *
     * @param client the client
     */
    public void kill(PinfoldClient client) {
        ensemble.find(client).process().kill();
    }

    // ---- members ----

    @Override
    public OptionalInt leader() {
        return view.leader();
    }

    @Override
    public void kill(int member) {
        faults.kill(member);
    }

    /**
     * Simulates a power failure of a member's machine: data without an fsync is lost, and its peers are not notified.
     * It can be {@linkplain #restart restarted}.
     *
     * @param member its number
     */
    public void powerOff(int member) {
        faults.powerOff(member);
    }

    /**
     * Fills a member's disk, or frees space again. A leader whose disk is full lets another member lead. If all disks are
     * full, the ensemble refuses to create and set znodes; deletions still work.
     *
     * @param member its number
     * @param full whether it is full
     */
    public void setDiskFull(int member, boolean full) {
        faults.setDiskSpaceLow(member, full);
    }

    @Override
    public int killLeader() throws InterruptedException {
        ensemble.until(() -> view.leader().isPresent());
        int leader = view.leader().orElseThrow();
        faults.kill(leader);
        return leader;
    }

    @Override
    public void restart(int member) throws InterruptedException {
        faults.start(member);
        int running = 0;
        for (int each = 1; each <= ensemble.size(); each++) {
            running += view.isRunning(each) ? 1 : 0;
        }
        if (running > ensemble.size() / 2) {
            ensemble.until(() -> view.isServing(member));
        }
    }

    @Override
    public void pause(int member) {
        faults.pause(member);
    }

    @Override
    public void resume(int member) {
        faults.resume(member);
    }

    @Override
    public void partition(int member) {
        faults.isolate(member);
    }

    @Override
    public void heal() throws InterruptedException {
        for (SimulatedEnsemble.Inhabitant each : ensemble.inhabitants()) {
            each.network().isolate(false);
            each.network().loseNothing();
            each.process().delayCallbacks(0);
        }
        faults.heal();
        ensemble.until(ensemble::allServe);
    }
}
