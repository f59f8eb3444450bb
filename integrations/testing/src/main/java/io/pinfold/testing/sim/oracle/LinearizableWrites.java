package io.pinfold.testing.sim.oracle;

import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.MultiReplyCodec;
import io.pinfold.wire.OpCode;
import io.pinfold.wire.ReplyBodyCodec;
import io.pinfold.wire.ReplyFieldCodec;
import io.pinfold.wire.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes take effect in the order of their zxids, and after everything that any client had seen when the request was
 * sent. Their results and refusals are those of the model.
 */
final class LinearizableWrites implements Invariant {
    private static final int STATES_FOR_REFUSAL = 1024;

    @Override
    public void onEvent(SimEvent event, History history) {
        for (SessionHistory.Match match : history.matches()) {
            if (match.step().entry().zxid() <= match.requestRecord().seenBefore) {
                throw violation(match.requestRecord() + " happened at 0x"
                        + Long.toHexString(match.step().entry().zxid()) + ", but 0x"
                        + Long.toHexString(match.requestRecord().seenBefore) + " had been seen before it was sent");
            }
        }
        RequestRecord requestRecord = history.answered();
        if (requestRecord == null
                || !requestRecord.isWrite()
                || requestRecord.connectionHistory.wild
                || requestRecord.header == null) {
            return;
        }
        Model.Step step = requestRecord.step;
        if (requestRecord.succeeded() && step != null) {
            requireResult(requestRecord, step, requestRecord.header.zxid());
        } else if (!requestRecord.succeeded()) {
            requireRefusal(requestRecord, history, requestRecord.header.zxid());
        }
    }

    private void requireResult(RequestRecord requestRecord, Model.Step step, long zxid) {
        if (zxid < step.entry().zxid()) {
            throw violation(requestRecord + " got its reply at 0x" + Long.toHexString(zxid) + ", but happened at 0x"
                    + Long.toHexString(step.entry().zxid()));
        }
        byte[] expected = body(requestRecord.request, step.results());
        if (expected != null && !Arrays.equals(expected, requestRecord.body)) {
            throw violation(requestRecord + " got other results than " + step.results());
        }
    }

    /** {@return the expected body of the reply; null if it is not known} */
    static byte @Nullable [] body(Request request, List<OpResult> results) {
        JuteWriter out = new JuteWriter(256);
        if (request instanceof Request.Multi multi) {
            MultiReplyCodec.write(out, multi.ops(), results);
            return out.toByteArray();
        }
        OpResult result = results.isEmpty() ? new OpResult.Deleted() : results.get(0);
        if (result instanceof OpResult.Created created && created.stat() != null) {
            if (request.opCode() == OpCode.CREATE) {
                out.writeString(created.path());
            } else {
                ReplyBodyCodec.writeCreated(out, created.path(), created.stat());
            }
        } else if (result instanceof OpResult.DataSet set) {
            ReplyFieldCodec.writeStat(out, set.stat());
        }
        return out.toByteArray();
    }

    /** The model must also refuse the request in a state between its sending and its reply. */
    private void requireRefusal(RequestRecord requestRecord, History history, long zxid) {
        ErrorCode error = requestRecord.error();
        if (error == ErrorCode.QUOTA_EXCEEDED
                || error == requestRecord.connectionHistory.limitCode
                || error == ErrorCode.MARSHALLING_ERROR
                || !history.model().remembers(history.earliest(requestRecord))) {
            return;
        }
        if (error == ErrorCode.SESSION_MOVED && hasMoved(requestRecord, history)) {
            return;
        }
        List<State> states = new ArrayList<>();
        int looked = 0;
        for (Model.Step step : history.model().between(history.earliest(requestRecord), zxid)) {
            states.add(step.before());
            if (++looked > STATES_FOR_REFUSAL) {
                return;
            }
        }
        State last = history.model().at(zxid);
        if (last != null) {
            states.add(last);
        }
        for (State state : states) {
            ExpectedOutcome.Verdict verdict = ExpectedOutcome.expect(state, requestRecord);
            if (verdict.txn() == null && verdict.error() == error && samePlace(requestRecord, verdict)) {
                return;
            }
        }
        throw violation(requestRecord + " was refused with " + error + ", which was right in none of " + states.size()
                + " states up to 0x" + Long.toHexString(zxid));
    }

    private static boolean hasMoved(RequestRecord requestRecord, History history) {
        SessionHistory session = history.session(requestRecord.connectionHistory.session);
        return session != null && requestRecord.connectionHistory.place < session.conversations.size() - 1;
    }

    private static boolean samePlace(RequestRecord requestRecord, ExpectedOutcome.Verdict verdict) {
        List<OpResult> parts = requestRecord.refusedParts();
        if (parts.isEmpty()) {
            return true;
        }
        return verdict.place() < parts.size()
                && parts.get(verdict.place()) instanceof OpResult.Failed failed
                && failed.code() == verdict.error();
    }
}
