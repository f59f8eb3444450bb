package io.pinfold.testing.sim.oracle;

import io.pinfold.wire.OpCode;
import io.pinfold.wire.Request;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client gets the events of a change, and of all earlier ones, before a reply that shows the change, and no
 * unexpected events. One-shot watches fire once, persistent ones at every change, and restored ones for missed changes.
 */
final class WatchBeforeRead implements Invariant {
    private final Map<Long, ExpectedWatchEvents> ledgers = new HashMap<>();

    @Override
    public void onEvent(SimEvent event, History history) {
        if (event instanceof SimEvent.EventReceived told) {
            ExpectedWatchEvents expected = ledger(told.connection());
            expected.told(told);
            if (told.zxid() > 0) {
                expected.advance(history.model(), told.zxid(), true);
            }
        } else if (event instanceof SimEvent.ConnectionClosed hungUp) {
            ledgers.remove(hungUp.connection());
        }
        RequestRecord requestRecord = history.answered();
        if (requestRecord == null
                || requestRecord.header == null
                || requestRecord.connectionHistory.wild
                || requestRecord.header.zxid() <= 0) {
            return;
        }
        ExpectedWatchEvents expected = ledger(requestRecord.connectionHistory.connection);
        expected.advance(history.model(), requestRecord.header.zxid(), false);
        State state = history.model().at(requestRecord.header.zxid());
        answered(expected, requestRecord, requestRecord.header.err(), state);
        expected.requireNothingMore();
    }

    private ExpectedWatchEvents ledger(long connection) {
        return ledgers.computeIfAbsent(connection, id -> new ExpectedWatchEvents(id, name()));
    }

    private static void answered(
            ExpectedWatchEvents expected, RequestRecord requestRecord, int error, @Nullable State state) {
        Request request = requestRecord.request;
        if (request instanceof Request.Exists read && read.watch()) {
            if (error == 0 || error == io.pinfold.ErrorCode.NO_NODE.number()) {
                expected.data.add(read.path());
            }
        } else if (error != 0) {
            return;
        } else if (request instanceof Request.GetData read && read.watch()) {
            expected.data.add(read.path());
        } else if (request instanceof Request.GetChildren read && read.watch()) {
            expected.child.add(read.path());
        } else if (request instanceof Request.GetChildren2 read && read.watch()) {
            expected.child.add(read.path());
        } else if (request instanceof Request.AddWatch add) {
            (add.mode() == 0 ? expected.persistent : expected.recursive).add(add.path());
        } else if (request instanceof Request.RemoveWatches remove) {
            expected.remove(remove.path(), remove.type());
        } else if (request instanceof Request.SetWatches set) {
            expected.restore(state, set.relativeZxid(), set.data(), set.exist(), set.child());
            expected.persistent.addAll(set.persistent());
            expected.recursive.addAll(set.persistentRecursive());
        } else if (requestRecord.request.opCode() == OpCode.CLOSE_SESSION) {
            expected.requireNothingMore();
        }
    }
}
