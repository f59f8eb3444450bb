package io.pinfold.groups;

import io.pinfold.CreateMode;
import io.pinfold.ErrorCode;
import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.ReadResult;
import io.pinfold.TransactionFailedException;
import io.pinfold.WatchEvent;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Session;
import io.pinfold.client.SessionState;
import io.pinfold.client.Subscription;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.groups.CyclicBarrierView.Party;
import io.pinfold.internal.Attempts;
import io.pinfold.internal.ClosedClient;
import io.pinfold.internal.FailureKind;
import io.pinfold.internal.OwnWrites;
import io.pinfold.internal.SyncedRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process's wait for one round of a cyclic barrier. It learns the state from a {@link CyclicBarrierView}, and
 * changes it by transactions that fail if the round has changed.
 *
 * <p>Confined to {@code executor}; any thread may complete the future.
 */
final class CyclicBarrierAttempt {
    private static final byte[] PASSED = {RoundState.TRIPPED};
    private static final byte[] BROKEN = {RoundState.BROKEN};
    /** The mark of a process that was not needed in a round that has passed. */
    private static final byte[] SURPLUS = {'N'};
    /** The end of the names of processes that know all marks; others take each mark for {@link #PASSED}. */
    private static final String KNOWS_MARKS = "-m";

    private final RecipeClient client;
    private final String path;
    private final int parties;
    private final boolean onlyAsLast;
    private final Runnable othersMissing;
    private final SerialExecutor executor;
    private final AsyncClient async;
    private final Attempts attempts;
    private String guid;
    private final CompletableFuture<Arrival> passed = new CompletableFuture<>();
    private final Set<String> seen = new HashSet<>();

    private final CyclicBarrierView view;
    /** Whether the view has changed since the transaction under way was sent. */
    private boolean changed;
    /** The own znode, once it exists or may exist. */
    private @Nullable String own;

    private long round = -1;
    private long barrierCzxid;
    private @Nullable Session arrivalSession;
    /** Whether a transaction is under way. */
    private boolean busy;
    /** Whether the session has ended, and the own znode with it. */
    private boolean lost;
    /** Whether the last check has counted the parties of the own round, and found nothing to do. */
    private boolean isCounted;

    private Subscription sessions = () -> {};

    /**
     * Creates a wait.
     *
     * @param onlyAsLast whether to arrive only if that completes the round
     * @param othersMissing runs when the server has answered that processes are missing
     */
    CyclicBarrierAttempt(RecipeClient client, String path, int parties, boolean onlyAsLast, Runnable othersMissing) {
        this.client = client;
        this.path = path;
        this.parties = parties;
        this.onlyAsLast = onlyAsLast;
        this.othersMissing = othersMissing;
        this.executor = new SerialExecutor(client.runtime().callbackExecutor());
        this.async = client.async(executor);
        this.attempts = new Attempts(client.runtime(), executor);
        this.view = new CyclicBarrierView(client, path, executor, this::checkState, this::absorbs, this::viewFailed);
        this.guid = client.runtime().newGuid();
    }

    CompletableFuture<Arrival> begin() {
        passed.whenComplete((arrival, failure) -> executor.execute(this::finish));
        sessions = client.addSessionListener(this::onSession, executor);
        executor.executeInline(this::create);
        return passed;
    }

    private void create() {
        if (passed.isDone()) {
            return;
        }
        RetryingCalls.create(async, path, RoundState.FIRST.bytes(), CreateOptions.PERSISTENT.withParents())
                .whenComplete((made, failure) -> {
                    if (FailureKind.of(failure).isOutage()) {
                        attempts.retry(failure, this::create);
                    } else if (failure != null) {
                        fail(Failures.causeOf(failure));
                    } else if (!passed.isDone()) {
                        view.start();
                    }
                });
    }

    private void onSession(Session session, SessionState state) {
        if (state == SessionState.CLOSED) {
            fail(ClosedClient.failure(session, path));
        } else if (state == SessionState.EXPIRED && session == arrivalSession) {
            lost = true; // also while it is unknown whether the own znode exists
            if (round >= 0) {
                checkState();
            }
        }
    }

    private void viewFailed(PinfoldException cause) {
        fail(cause instanceof NoNodeException ? deleted() : cause);
    }

    private NoNodeException deleted() {
        return new NoNodeException(path, "Another client deleted the barrier " + path);
    }

    /** {@return whether an event cannot end the round} Counting all parties at each event would take the square of their number. */
    private boolean absorbs(WatchEvent event) {
        String name = ZnodePath.name(event.path());
        if (!isCounted || !name.startsWith(round + "-")) {
            return isCounted;
        }
        boolean isEarlyArrival = event.type() == WatchEvent.Type.NODE_CREATED
                && CyclicBarrierView.isParty(name)
                && seen.size() + 1 < parties;
        if (isEarlyArrival) {
            seen.add(event.path());
        }
        return isEarlyArrival;
    }

    private void checkState() {
        changed = true;
        isCounted = false;
        Optional<ReadResult.Data> barrier = view.barrier();
        if (busy || passed.isDone() || barrier.isEmpty()) {
            return;
        }
        // If the barrier was deleted and created again, the own znode is gone.
        if (round >= 0 && barrier.get().stat().czxid() != barrierCzxid) {
            fail(deleted());
            return;
        }
        RoundState state;
        try {
            state = RoundState.of(barrier.get().data());
        } catch (IllegalStateException notOurs) {
            fail(new IllegalStateException("Another program uses " + path + ": " + notOurs.getMessage()));
            return;
        }
        int version = barrier.get().stat().version();
        barrierCzxid = barrier.get().stat().czxid();
        if (round < 0) {
            arrive(state, version);
        } else if (state.round() == round) {
            count(state, version);
        } else {
            conclude(state, version);
        }
    }

    private void arrive(RoundState state, int version) {
        if (onlyAsLast && view.parties(state.round()).size() < parties - 1) {
            othersMissing.run();
            return;
        }
        String name = ZnodePath.child(path, state.round() + "-" + guid + KNOWS_MARKS);
        own = name;
        Session session = client.session();
        arrivalSession = session;
        lost = false;
        List<Op> arrival = List.of(Op.check(path, version), Op.create(name, new byte[0], CreateMode.EPHEMERAL));
        run(client.bound(session, executor), arrival, failure -> {
            if (failure == null) {
                round = state.round();
            } else if (failure instanceof OutcomeUnknownException) {
                resolveArrival(name, state.round());
            }
        });
    }

    /**
     * The reply to the arrival was lost. Either it took effect in that round, or another attempt is needed, or the
     * outcome is unknown because its session has ended.
     */
    private void resolveArrival(String name, long inRound) {
        busy = true;
        SyncedRead.exists(async, name).whenComplete((found, failure) -> {
            if (FailureKind.of(failure).isOutage()) {
                attempts.retry(failure, () -> resolveArrival(name, inRound));
                return;
            }
            busy = false;
            if (failure != null) {
                fail(Failures.causeOf(failure));
            } else if (found.isPresent()) {
                round = inRound;
            } else if (lost) { // the others may have passed together with this process
                fail(broken(inRound));
            }
            if (passed.isDone()) {
                finish(); // the caller no longer waits, but the own znode may exist
            } else {
                checkState();
            }
        });
    }

    private void count(RoundState state, int version) {
        List<Party> present = view.parties(round);
        List<String> paths = present.stream().map(Party::path).toList();
        if (lost || !seen.stream().allMatch(view::exists)) {
            breakRound(state, version);
            return;
        }
        List<String> needed = paths.subList(0, Math.min(parties, paths.size()));
        seen.addAll(needed); // those that came later may leave without harm
        if (needed.size() < parties || !needed.get(parties - 1).equals(own)) {
            isCounted = true;
            othersMissing.run();
        } else if (view.ensureRead(present.subList(0, parties)) && view.ensureRead(view.parties(round - 1))) {
            trip(needed, state, version);
        }
    }

    private void breakRound(RoundState state, int version) {
        if (view.ensureDeparturesRead() && view.ensureRead(view.parties(round - 1))) {
            List<Op> ops = markLeftBehind(state);
            ops.add(Op.set(path, state.ended(RoundState.BROKEN).bytes(), version));
            run(async, ops, failure -> {});
        }
    }

    /**
     * Completes the round for the processes that are still waiting. If one of them has left, the transaction fails, and
     * the round is broken. A mark in each znode shows whether its process has passed or was not needed.
     */
    private void trip(List<String> arrivals, RoundState state, int version) {
        List<Op> ops = markLeftBehind(state);
        arrivals.forEach(arrival -> ops.add(Op.set(arrival, PASSED)));
        ops.add(Op.set(path, state.ended(RoundState.TRIPPED).bytes(), version));
        run(async, ops, failure -> {});
    }

    /**
     * The barrier's data only show how the last round ended. Before they are overwritten, processes that have waited
     * since then and have not read them get a mark.
     */
    private List<Op> markLeftBehind(RoundState state) {
        List<Op> ops = new ArrayList<>();
        for (Party left : view.parties(state.round() - 1)) {
            if (left.path().endsWith(KNOWS_MARKS) && left.mark().length == 0) {
                ops.add(Op.set(left.path(), state.tripped(state.round() - 1) ? SURPLUS : BROKEN));
            }
        }
        return ops;
    }

    private void conclude(RoundState state, int version) {
        List<Party> arrival = view.parties(round).stream()
                .filter(party -> party.path().equals(own))
                .toList();
        if (!view.ensureRead(arrival)) {
            return;
        }
        byte[] mark = arrival.isEmpty() ? BROKEN : arrival.get(0).mark();
        boolean marked = mark.length > 0;
        boolean surplus = marked ? Arrays.equals(mark, SURPLUS) : state.tripped(round);
        if (marked && !surplus && !Arrays.equals(mark, BROKEN)) {
            passed.complete(new Arrival(round));
        } else if (surplus) {
            comeAgain(state, version);
        } else {
            fail(broken(round));
        }
    }

    private BrokenRoundException broken(long which) {
        String who = lost ? "This process's session ended" : "Another process left";
        return new BrokenRoundException(which, who + " while it waited for round " + which + " at " + path);
    }

    /** The others completed the round without this process. */
    private void comeAgain(RoundState state, int version) {
        if (own != null) {
            async.deleteGuaranteed(own);
        }
        seen.clear();
        round = -1;
        guid = client.runtime().newGuid();
        arrive(state, version);
    }

    /** Runs a transaction, passes on its failure (null after a success), and then checks the state again. */
    private void run(AsyncClient calls, List<Op> ops, Consumer<@Nullable PinfoldException> answer) {
        busy = true;
        changed = false;
        calls.multi(ops).whenComplete((results, failure) -> {
            busy = false;
            if (passed.isDone()) {
                finish();
                return;
            }
            PinfoldException cause = failure == null ? null : Failures.causeOf(failure);
            answer.accept(cause);
            if (!busy) {
                checkStateAfter(cause);
            }
        });
    }

    private void checkStateAfter(@Nullable PinfoldException cause) {
        boolean isRefused = cause instanceof TransactionFailedException;
        if (cause == null
                || isRefused && (cause.code() == ErrorCode.BAD_VERSION || cause.code() == ErrorCode.NO_NODE)) {
            attempts.succeeded();
            if (changed) { // otherwise the events are still on their way
                checkState();
            }
        } else if (FailureKind.of(cause).isOutage()) {
            attempts.retry(cause, this::checkState);
        } else {
            fail(OwnWrites.reported(cause)); // also if the server is full
        }
    }

    private void fail(RuntimeException cause) {
        passed.completeExceptionally(cause);
    }

    private void finish() {
        view.close();
        sessions.close();
        if (own != null && !busy) {
            async.deleteGuaranteed(own);
        }
    }
}
