package io.pinfold.simulator.follow;

import io.pinfold.client.Blocking;
import io.pinfold.server.learner.TakeoverCallee;
import io.pinfold.server.move.TakeoverCaller;
import io.pinfold.testing.sim.SimCluster;
import io.pinfold.testing.sim.SimMember;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A connection between two processes that take over together. Lines take some time, and are lost if the connection breaks. Confined to
 * the simulation and its programs, of which one runs at a time.
 */
final class SimTakeoverCall implements TakeoverCaller.Call {
    private static final long SILENCE_NANOS = 10_000 * SimCluster.MILLI;
    private static final String RANDOM = "takeover";
    /** Stands for the end of the connection. */
    private static final String END = "";

    /** One end of the connection. */
    private static final class End {
        final SimMember process;
        final ArrayDeque<String> received = new ArrayDeque<>();
        CompletableFuture<Boolean> arrival = new CompletableFuture<>();

        End(SimMember process) {
            this.process = process;
        }

        void add(String line) {
            received.add(line);
            arrival.complete(true);
        }

        /** {@return the next line; null if none comes in time} */
        @Nullable
        String next(long nanos) {
            if (received.isEmpty()) {
                arrival = new CompletableFuture<>();
                try {
                    Blocking.get(arrival, nanos);
                } catch (TimeoutException | ExecutionException e) {
                    return null; // as if the line were broken
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return null;
                }
            }
            return received.poll();
        }
    }

    private final SimCluster cluster;
    private final End caller;
    private final End callee;
    private boolean isBroken;

    SimTakeoverCall(SimCluster cluster, SimMember caller, SimMember callee) {
        this.cluster = cluster;
        this.caller = new End(caller);
        this.callee = new End(callee);
    }

    private void send(String line, End from, End to) {
        cluster.after(cluster.network().delay(RANDOM), () -> {
            isBroken |= cluster.network().isCut(from.process.id, to.process.id);
            if (!isBroken) {
                to.add(line);
            }
        });
    }

    /** Has the called process answer until the caller is gone. Blocks. */
    void serve(TakeoverCallee answering) {
        try (answering) {
            String line = callee.next(SILENCE_NANOS);
            while (line != null && !line.equals(END)) {
                send(answering.answer(line), callee, caller);
                line = callee.next(SILENCE_NANOS);
            }
            send(END, callee, caller);
        }
    }

    @Override
    public String ask(String line, long timeoutMillis) throws IOException {
        send(line, caller, callee);
        String answer = caller.next(timeoutMillis * SimCluster.MILLI);
        if (answer == null) {
            throw new IOException("it did not answer within " + timeoutMillis + " ms");
        } else if (answer.equals(END)) {
            throw new IOException("it closed the connection");
        }
        return answer;
    }

    @Override
    public void close() {
        send(END, caller, callee);
    }

    /** The connection breaks if it belongs to a process; both ends notice that, or only by the silence. */
    void breakDown(int member, boolean isSeen) {
        if (!isBroken && (caller.process.id == member || callee.process.id == member)) {
            isBroken = true;
            if (isSeen) {
                caller.add(END);
                callee.add(END);
            }
        }
    }
}
