package io.pinfold.server.learner;

import io.pinfold.PinfoldException;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.TakeoverCaller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has all future members take over together. First the requests of clients wait, and the old ensemble decides those that it has. Then
 * it makes one more change, after which all members stand still. Then the operator stops the old servers. Until a majority has stopped,
 * everything can go on as before, and does if that takes too long. After that, the {@link TakeoverFile} of this member makes it final.
 *
 * <p>Nobody answers a write before a majority of the new members has that file. So if this member dies for good when only it has the
 * file, nothing is lost if the old ensemble goes on. Confined to one thread.
 */
public final class TakeoverCoordinator implements AutoCloseable {
    /** Whoever asked for the takeover, and stops the old servers. */
    public interface Operator {
        /** {@return whether these are the servers that the operator can stop} */
        boolean knows(OldEnsemble ensemble) throws IOException;

        /** The old servers have to stop now. */
        void stopOldServers() throws IOException;

        /** Waits for a moment. {@return whether the operator does not wait any more} */
        boolean isGone() throws IOException;
    }

    /**
     * How an attempt ended.
     *
     * @param file of this server, which took over; null if it did not
     * @param isUnknown whether nothing was done, because another server may know that it took over
     * @param reason why this server did not take over; empty if the operator did not want it
     */
    public record Outcome(@Nullable TakeoverFile file, boolean isUnknown, String reason) {}

    private static final Logger LOG = LoggerFactory.getLogger(TakeoverCoordinator.class);
    private static final int ASK_MILLIS = 2_000;
    private static final int LOOK_MILLIS = 200;
    /** Others take a silent coordinator for dead. */
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LocalParticipant self;
    private final LeaderAdapter adapter;
    private final LearnerEnvironment node;
    private final FutureMember future;
    private final @Nullable TakeoverCaller caller;
    private final List<RemoteParticipant> others = new ArrayList<>();
    /** The old servers that ran at the start. Another one may only be out of reach. */
    private List<OldEnsemble.Server> running = List.of();

    private TakeoverCoordinator(LocalParticipant self, @Nullable TakeoverCaller caller) {
        this.self = self;
        this.adapter = self.adapter();
        this.node = self.node();
        this.future = self.future();
        this.caller = caller;
    }

    /**
     * Tries once.
     *
     * @param caller connects this server with the other future members; null if there are none
     * @param patienceMillis how long requests of clients may wait until the old servers have stopped
     */
    public static Outcome attempt(
            LocalParticipant self, @Nullable TakeoverCaller caller, long patienceMillis, Operator operator)
            throws IOException {
        boolean isUnknown = true;
        try (TakeoverCoordinator coordinator = new TakeoverCoordinator(self, caller)) {
            coordinator.connect();
            isUnknown = false;
            OldEnsemble ensemble = self.ensemble();
            coordinator.findRunning(ensemble);
            if (!operator.knows(ensemble)) {
                return new Outcome(null, false, "");
            }
            try {
                return new Outcome(coordinator.takeOver(ensemble, patienceMillis, operator), false, "");
            } catch (IOException e) {
                if (coordinator.isAnotherUnderWay(e)) {
                    isUnknown = true;
                    throw new IOException(LocalParticipant.UNDER_WAY + "; wait until its command has ended", e);
                }
                throw e;
            }
        } catch (IOException | PinfoldException e) {
            LOG.warn("cutover-failed reason={}", e.getMessage());
            // The file may be there nevertheless, and then it counts.
            return new Outcome(TakeoverFile.read(self.dataDir()), isUnknown, String.valueOf(e.getMessage()));
        }
    }

    /** Connects with the other future members, and refuses if one of them cannot be asked whether it took over. */
    private void connect() throws IOException {
        if (caller != null) {
            for (ClusterMember member : future.others()) {
                RemoteParticipant other = RemoteParticipant.connect(member, future.membersText(), caller);
                others.add(other);
                if (other.mayHaveBegun()) {
                    throw new IOException("server " + other.id() + " is taking over; try again in a few seconds");
                }
            }
        }
    }

    /** {@return whether another attempt may go on, after this one failed} */
    private boolean isAnotherUnderWay(IOException failure) {
        return String.valueOf(failure.getMessage())
                        .endsWith(LocalParticipant.UNDER_WAY) // also comes from other servers
                || self.isTaken()
                || others.stream().anyMatch(TakeoverCoordinator::mayHaveBegun);
    }

    private static boolean mayHaveBegun(RemoteParticipant other) {
        try {
            return other.mayHaveBegun();
        } catch (IOException e) {
            return false; // nothing is known of an attempt
        }
    }

    /** Refuses if nobody could see later that the old servers have stopped. */
    private void findRunning(OldEnsemble ensemble) throws IOException {
        ensemble.checkClientPorts();
        running = ensemble.servers().stream()
                .filter(server -> !OldServerProbe.isStopped(node, server, ASK_MILLIS))
                .toList();
        if (running.stream().filter(OldEnsemble.Server::votes).count() < ensemble.majority()) {
            throw new IOException("less than a majority of its servers answers on the client ports; start them");
        }
    }

    /**
     * Takes over, after the other steps.
     *
     * @param operator told when the old servers have to stop; ends the attempt if it closes before they did
     * @return what the new members begin with; they all know it, or hear of it when they run
     * @throws IOException if everything goes on as before; the message says why
     */
    private TakeoverFile takeOver(OldEnsemble ensemble, long patienceMillis, Operator operator) throws IOException {
        Path dataDir = self.dataDir();
        TreeMap<Integer, Long> incarnations = new TreeMap<>();
        incarnations.put(self.id(), self.prepare());
        self.coordinate(true);
        try {
            for (RemoteParticipant other : others) {
                incarnations.put(other.id(), other.prepare());
            }
            checkOldServers(ensemble, operator); // now no other attempt asks them, too
            TakeoverParticipant.Position at = stopAll(ensemble, patienceMillis, operator);
            TakeoverFile file = new TakeoverFile(
                    at.zxid(),
                    self.sessions(),
                    future.members().isEmpty() ? null : future.founding(at.digest(), incarnations));
            file.write(dataDir);
            return file;
        } finally {
            // If the file is there, this member has taken over, even if something failed after that.
            TakeoverFile file = TakeoverFile.read(dataDir);
            for (RemoteParticipant other : others) {
                if (file == null) {
                    other.release();
                } else {
                    begin(other, file);
                }
            }
            self.release();
            self.coordinate(false);
        }
    }

    /** {@return where all members stand still, after the old ensemble has stopped} */
    private TakeoverParticipant.Position stopAll(OldEnsemble ensemble, long patienceMillis, Operator operator)
            throws IOException {
        long end = node.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMillis);
        long mark = node.random() | 1;
        holdAll(mark, end);
        self.mark(mark);
        TakeoverParticipant.Position at = self.stop(left(end));
        checkAllAt(at, left(end));
        while (!strangers(ensemble).isEmpty()) {
            pause(end, operator, "clients came back to the old servers");
        }
        checkNothingLeftBehind();
        operator.stopOldServers();
        long heartbeat = node.nanoTime();
        while (OldServerProbe.stoppedVoters(node, running, LOOK_MILLIS) < ensemble.majority()) {
            pause(
                    end,
                    operator,
                    "no majority of the old servers stopped in time. Restart those that did, and make"
                            + " the command stop them faster, or allow more time");
            if (node.nanoTime() - heartbeat > HEARTBEAT_NANOS) {
                heartbeat = node.nanoTime();
                checkAllAt(at, 0);
            }
        }
        // Whoever went on as before until now may have answered clients.
        checkAllAt(at, 0);
        checkNothingLeftBehind();
        return at;
    }

    /** Refuses if the old ensemble decided something for a client after the members stood still. */
    private void checkNothingLeftBehind() throws IOException {
        if (node.call(engine -> adapter.isLeftBehind())) {
            throw new IOException("a client changed something through a server that does not take part. Start the old"
                    + " servers again if they have stopped, and stop that server, or move its clients");
        }
    }

    /** All at the same time, or the clients of the first one would also wait for the requests of the others. */
    private void holdAll(long mark, long end) throws IOException {
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        List<Thread> holding = others.stream()
                .map(other -> node.start("pinfold-hold-" + other.id(), () -> hold(other, mark, end, failure)))
                .toList();
        hold(self, mark, end, failure);
        holding.forEach(node::join);
        Exception problem = failure.get();
        if (problem != null) {
            throw new IOException(String.valueOf(problem.getMessage()), problem);
        }
    }

    private void hold(
            TakeoverParticipant participant, long mark, long end, AtomicReference<@Nullable Exception> failure) {
        try {
            participant.hold(mark, left(end));
        } catch (IOException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    private long left(long end) {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(end - node.nanoTime()));
    }

    private void checkAllAt(TakeoverParticipant.Position at, long timeoutMillis) throws IOException {
        List<TakeoverParticipant> all = new ArrayList<>(others);
        all.add(self);
        for (TakeoverParticipant each : all) {
            if (!each.stop(timeoutMillis).equals(at)) {
                throw new IOException("the data of server " + each.id() + " differs from what server " + self.id()
                        + " had after 0x" + Long.toHexString(at.zxid()));
            }
        }
    }

    private static void begin(RemoteParticipant other, TakeoverFile file) {
        TakeoverFile.Founding founding = file.founding();
        try {
            if (founding != null) {
                other.begin(file.zxid(), founding);
            }
        } catch (IOException e) {
            LOG.warn("takeover-incomplete reason={}", e.getMessage()); // TakeoverInvitation goes on
        }
    }

    @Override
    public void close() {
        others.forEach(RemoteParticipant::close);
    }

    // ---- until the ensemble has stopped ----

    /** Waits for those who only look whether a server runs, as other attempts and monitoring do. */
    private void checkOldServers(OldEnsemble ensemble, Operator operator) throws IOException {
        long end = node.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ASK_MILLIS);
        String strangers = strangers(ensemble);
        while (!strangers.isEmpty()) {
            if (operator.isGone() || node.nanoTime() - end > 0) {
                throw new IOException("the old servers must not have client connections: " + strangers
                        + ". Give the clients the addresses of the Pinfold servers first");
            }
            strangers = strangers(ensemble);
        }
    }

    /** {@return the old servers that have clients, or do not tell; empty if there are none} */
    private String strangers(OldEnsemble ensemble) {
        return ensemble.servers().stream()
                .map(server -> OldServerProbe.clients(node, server, ASK_MILLIS))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(", "));
    }

    /** Waits as long as the operator does, too. */
    private void pause(long end, Operator operator, String reason) throws IOException {
        self.checkHeld();
        if (operator.isGone() || Thread.currentThread().isInterrupted()) {
            throw new IOException("the command was interrupted");
        } else if (node.nanoTime() - end > 0) {
            throw new IOException(reason);
        }
    }
}
