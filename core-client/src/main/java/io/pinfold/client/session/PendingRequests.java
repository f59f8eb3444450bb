package io.pinfold.client.session;

import io.pinfold.client.session.Call.Loss;
import io.pinfold.client.session.Call.Progress;
import io.pinfold.wire.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The pending calls: those that wait to be sent, those that wait for a reply, and those that wait for a retry. Replies
 * arrive in the order of the requests, so a reply always answers the oldest sent call. The number of sent calls is
 * limited; the others stay unsent, where a broken connection cannot make their outcome unknown. Confined to the
 * client's loop.
 */
final class PendingRequests {
    static final int MAX_UNDER_WAY = 8192;
    static final int MAX_BYTES_UNDER_WAY = 8 << 20;

    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private final ArrayDeque<Call> sent = new ArrayDeque<>();
    private final PriorityQueue<Delayed> delayed = new PriorityQueue<>(
            (a, b) -> a.atNanos == b.atNanos ? Long.compare(a.number, b.number) : Long.compare(a.atNanos, b.atNanos));
    private final WatchRegistry watches;
    private final Deadlines deadlines = new Deadlines();
    private int firstXid = 1;
    private int nextXid = 1;
    private long delays;
    private long bytesUnderWay;

    private record Delayed(long atNanos, long number, Call call) {}

    PendingRequests(WatchRegistry watches) {
        this.watches = watches;
    }

    /** {@return whether no call waits to be sent or answered} */
    boolean isIdle() {
        return waiting.isEmpty() && sent.isEmpty();
    }

    void submit(Call call) {
        enter(call);
        deadlines.add(call);
        waiting.add(call);
    }

    /** Fails a call that is sent outside this queue when its deadline passes. */
    void watchDeadline(Call call) {
        deadlines.add(call);
    }

    /** Schedules the retry of a lost call. */
    void resubmit(Call call, long atNanos) {
        enter(call);
        delayed.add(new Delayed(atNanos, delays++, call));
    }

    /** {@return the call to send next, or null if there is none or enough calls are under way} */
    @Nullable
    Call nextToSend() {
        if (sent.size() >= MAX_UNDER_WAY || bytesUnderWay >= MAX_BYTES_UNDER_WAY) {
            return null;
        }
        Call call = waiting.poll();
        while (call != null) {
            call.beforeSending();
            if (!call.isSettled()) {
                return call;
            }
            leave(call);
            call = waiting.poll();
        }
        return null;
    }

    /** {@return the xid of the sent call} */
    int sent(Call call) {
        sent.add(call);
        bytesUnderWay += call.frame().length;
        int xid = nextXid;
        nextXid = following(xid);
        return xid;
    }

    /** {@return the call that a reply answers} */
    Call replied(int xid) throws MalformedFrameException {
        if (sent.isEmpty() || xid != firstXid) {
            throw new MalformedFrameException(
                    "A reply to request " + xid + " where " + (sent.isEmpty() ? "none" : "" + firstXid) + " was due");
        }
        firstXid = following(xid);
        Call call = sent.remove();
        bytesUnderWay -= call.frame().length;
        return call;
    }

    private static int following(int xid) {
        return xid == Integer.MAX_VALUE ? 1 : xid + 1;
    }

    /** {@return the xid that follows those of all sent calls} */
    int nextXid() {
        return nextXid;
    }

    /** Fails the sent calls, which get no answer any more. Unsent calls stay. */
    void loseSent(Loss loss) {
        List<Call> lost = new ArrayList<>(sent);
        sent.clear();
        bytesUnderWay = 0;
        firstXid = nextXid;
        lose(lost, loss, Progress.SENT);
    }

    /** Fails the unsent calls; those that wait for a retry come last. */
    void loseUnsent(Loss loss) {
        List<Call> lost = new ArrayList<>(waiting);
        waiting.clear();
        for (Delayed retry = delayed.poll(); retry != null; retry = delayed.poll()) {
            lost.add(retry.call);
        }
        lose(lost, loss, Progress.NOT_SENT);
    }

    private void lose(List<Call> lost, Loss loss, Progress progress) {
        for (Call call : lost) {
            leave(call);
            if (!call.isSettled()) {
                call.lost(loss, progress);
            }
        }
    }

    /** No server could be reached: fails the calls whose retry policy gives up. */
    void roundFailed() {
        List<Call> asked = new ArrayList<>(waiting);
        waiting.clear();
        List<Call> lost = new ArrayList<>();
        for (Call call : asked) {
            if (call.isSettled() || !call.tryAgain()) {
                lost.add(call);
            } else {
                waiting.add(call);
            }
        }
        lose(lost, Loss.CONNECTION, Progress.NOT_SENT);
    }

    private void enter(Call call) {
        WatchRequest watch = call.watch();
        if (watch != null) {
            watches.expect(watch);
        }
    }

    private void leave(Call call) {
        WatchRequest watch = call.watch();
        if (watch != null) {
            watches.unexpect(watch);
        }
    }

    /** Queues calls whose retry is due, and fails calls whose deadline passed. */
    void tick(long nowNanos) {
        for (Delayed due = delayed.peek(); due != null && nowNanos - due.atNanos >= 0; due = delayed.peek()) {
            delayed.remove();
            waiting.add(due.call);
        }
        List<Call> late = deadlines.passed(nowNanos);
        for (Call call : late) {
            call.lost(Loss.DEADLINE, call.isUnderWay() ? Progress.SENT : Progress.NOT_SENT);
        }
    }

    /** {@return the time of the next {@link #tick}, or {@link Heartbeat#NEVER}} */
    long nextDueNanos() {
        Delayed retry = delayed.peek();
        return Heartbeat.earlier(deadlines.next(), retry == null ? Heartbeat.NEVER : retry.atNanos);
    }
}
