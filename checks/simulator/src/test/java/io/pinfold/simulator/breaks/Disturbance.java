package io.pinfold.simulator.breaks;

import io.pinfold.AuthFailedException;
import io.pinfold.LeaseLostException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.QuotaExceededException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.testing.OpType;
import io.pinfold.testing.kit.SimulatedEnsemble;
import io.pinfold.testing.kit.SimulatedFaults;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A fault at one of the requests of a call. */
enum Disturbance {
    REQUEST_LOST,
    REPLY_LOST,
    /** The connection breaks for longer than the operation timeout, but the session survives. */
    OUTAGE,
    SESSION_ENDED,
    CALLER_INTERRUPTED,
    /** An administrator deletes all ephemeral znodes of the client. */
    ZNODES_DELETED,
    /**
     * The znodes are deleted before the client has reconnected, so it must find out whether its write came first. The marker
     * of {@code multiOnce} stays, because that method takes a missing marker as proof that the transaction had no effect.
     */
    REQUEST_LOST_AND_ZNODES_DELETED,
    REPLY_LOST_AND_ZNODES_DELETED,
    /** An ordinary refusal: for a while, the server deletes znodes, but does not create or change them. */
    DISK_FULL,
    FUTURE_CANCELLED,
    RECIPE_CLOSED,
    CLIENT_CLOSED,
    /** The server refuses credentials of the client, which stops it. */
    CREDENTIALS_REFUSED;

    private static final Duration OUTAGE_LASTS = Duration.ofSeconds(8);
    private static final String MARKER = "/_m_";
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** {@return whether the client loses its ephemeral znodes} */
    boolean endsLeases() {
        return this == SESSION_ENDED || this == ZNODES_DELETED || deletesZnodesDuringALoss();
    }

    boolean deletesZnodesDuringALoss() {
        return this == REQUEST_LOST_AND_ZNODES_DELETED || this == REPLY_LOST_AND_ZNODES_DELETED;
    }

    /** {@return whether the recipe cannot be used afterwards} */
    boolean isFinal() {
        return this == RECIPE_CLOSED || this == CLIENT_CLOSED || this == CREDENTIALS_REFUSED;
    }

    /**
     * {@return a future that completes when the client sends the disturbed request; never, if there are fewer requests}
     * A refusal must begin one request earlier.
     */
    CompletableFuture<Void> arm(SimulatedFaults faults, PinfoldClient client, int request) {
        return switch (this) {
            case REQUEST_LOST, REQUEST_LOST_AND_ZNODES_DELETED ->
                faults.dropRequestOf(client, OpType.ANY).nth(request);
            case REPLY_LOST, REPLY_LOST_AND_ZNODES_DELETED ->
                faults.dropReplyOf(client, OpType.ANY).nth(request);
            case DISK_FULL ->
                request == 1
                        ? CompletableFuture.completedFuture(null)
                        : faults.onRequest(client, OpType.ANY, request - 1);
            default -> faults.onRequest(client, OpType.ANY, request);
        };
    }

    /** {@return whether this disturbance allows the call of a trial to fail with an exception} */
    boolean allows(Throwable failure, Trial trial) {
        return switch (this) {
            case REQUEST_LOST, REPLY_LOST -> !trial.resolvesEachLoss() && trial.mayFailWith(failure);
            case OUTAGE,
                    SESSION_ENDED,
                    ZNODES_DELETED,
                    REQUEST_LOST_AND_ZNODES_DELETED,
                    REPLY_LOST_AND_ZNODES_DELETED -> trial.mayFailWith(failure);
            case DISK_FULL -> failure instanceof QuotaExceededException || trial.mayFailWith(failure);
            case CALLER_INTERRUPTED -> failure instanceof InterruptedException || trial.mayFailWith(failure);
            case FUTURE_CANCELLED, RECIPE_CLOSED, CLIENT_CLOSED -> !(failure instanceof AssertionError);
            case CREDENTIALS_REFUSED ->
                failure instanceof AuthFailedException
                        || failure instanceof OutcomeUnknownException
                        || failure instanceof LeaseLostException
                        || failure instanceof Trials.NeverTrueException;
        };
    }

    /**
     * The disturbed call.
     *
     * @param caller the thread that waits for the result, as soon as it has started
     * @param future the future, if the call is asynchronous
     */
    record Call(
            Trial trial,
            PinfoldClient client,
            PinfoldClient other,
            CompletableFuture<Thread> caller,
            Optional<CompletableFuture<?>> future) {}

    void happen(SimulatedEnsemble ensemble, Call call) throws Exception {
        PinfoldClient client = call.client();
        switch (this) {
            case REQUEST_LOST, REPLY_LOST -> {}
            case OUTAGE -> {
                ensemble.faults().isolate(client);
                ensemble.advance(OUTAGE_LASTS);
                ensemble.faults().restore(client);
            }
            case SESSION_ENDED -> ensemble.faults().expire(client);
            case CALLER_INTERRUPTED -> call.caller().join().interrupt();
            case ZNODES_DELETED -> Znodes.deleteEphemerals(client, call.other(), path -> true);
            case REQUEST_LOST_AND_ZNODES_DELETED, REPLY_LOST_AND_ZNODES_DELETED -> {
                ensemble.faults().isolate(client);
                Znodes.deleteEphemerals(client, call.other(), path -> !path.contains(MARKER));
                ensemble.faults().restore(client);
            }
            case DISK_FULL -> fillDisk(ensemble, client);
            case FUTURE_CANCELLED -> call.future().ifPresent(future -> future.cancel(false));
            case RECIPE_CLOSED -> call.trial().close();
            case CLIENT_CLOSED -> client.close();
            case CREDENTIALS_REFUSED ->
                ensemble.await(client.async().addAuth("unknown", new byte[1]).exceptionally(refusal -> null));
        }
    }

    /** The client waits meanwhile, so the requests that it has sent are served, and its next one is refused. */
    private static void fillDisk(SimulatedEnsemble ensemble, PinfoldClient client) throws InterruptedException {
        ensemble.faults().pause(client, PAUSE);
        ensemble.advance(PAUSE.dividedBy(2));
        ensemble.faults().setDiskFull(1, true);
        ensemble.advance(OUTAGE_LASTS);
        ensemble.faults().setDiskFull(1, false);
    }
}
