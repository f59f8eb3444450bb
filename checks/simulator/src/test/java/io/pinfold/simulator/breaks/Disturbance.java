package io.pinfold.simulator.breaks;

import io.pinfold.AuthFailedException;
import io.pinfold.LeaseLostException;
import io.pinfold.NoNodeException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.client.Node;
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
    FUTURE_CANCELLED,
    RECIPE_CLOSED,
    CLIENT_CLOSED,
    /** The server refuses credentials of the client, which stops it. */
    CREDENTIALS_REFUSED;

    private static final Duration OUTAGE_LASTS = Duration.ofSeconds(8);

    /**
     * {@return a future that completes when the client sends the disturbed request; never, if there are fewer requests}
     */
    CompletableFuture<Void> arm(SimulatedFaults faults, PinfoldClient client, int request) {
        return switch (this) {
            case REQUEST_LOST -> faults.dropRequestOf(client, OpType.ANY).nth(request);
            case REPLY_LOST -> faults.dropReplyOf(client, OpType.ANY).nth(request);
            default -> faults.onRequest(client, OpType.ANY, request);
        };
    }

    /** {@return whether this disturbance allows the call of a trial to fail with an exception} */
    boolean allows(Throwable failure, Trial trial) {
        return switch (this) {
            case REQUEST_LOST, REPLY_LOST -> !trial.resolvesEachLoss() && trial.mayFailWith(failure);
            case OUTAGE, SESSION_ENDED, ZNODES_DELETED -> trial.mayFailWith(failure);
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
     * @param caller the thread that waits for the result
     * @param future the future, if the call is asynchronous
     */
    record Call(
            Trial trial,
            PinfoldClient client,
            PinfoldClient other,
            Thread caller,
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
            case CALLER_INTERRUPTED -> call.caller().interrupt();
            case ZNODES_DELETED ->
                deleteEphemerals(call.other(), "/", client.session().id());
            case FUTURE_CANCELLED -> call.future().ifPresent(future -> future.cancel(false));
            case RECIPE_CLOSED -> call.trial().close();
            case CLIENT_CLOSED -> client.close();
            case CREDENTIALS_REFUSED ->
                ensemble.await(client.async().addAuth("unknown", new byte[1]).exceptionally(refusal -> null));
        }
    }

    private static void deleteEphemerals(PinfoldClient other, String path, long session) {
        try {
            for (String name : other.children(path)) {
                String child = path.equals("/") ? '/' + name : path + '/' + name;
                Node node = other.get(child);
                if (node.stat().ephemeralOwner() == session) {
                    other.delete(child);
                } else {
                    deleteEphemerals(other, child, session);
                }
            }
        } catch (NoNodeException gone) {
            return; // the call has completed already
        }
    }
}
