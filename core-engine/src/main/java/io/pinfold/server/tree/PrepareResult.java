package io.pinfold.server.tree;

import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a request: a transaction, or an error, which uses no zxid. Immutable.
 *
 * @param txn the transaction, or {@code null} if the request was refused
 * @param refusal why; {@link ErrorCode#OK} if there is a transaction
 * @param failedMulti if the request was a transaction of the client's, the results that tell which operation failed: such
 *     a request is answered without an error in the header; else {@code null}
 * @param limit the limit that the request exceeded; {@code null} if there was none
 */
public record PrepareResult(
        @Nullable Txn txn,
        ErrorCode refusal,
        @Nullable List<OpResult> failedMulti,
        @Nullable Limit limit) {
    static PrepareResult of(Txn txn) {
        return new PrepareResult(txn, ErrorCode.OK, null, null);
    }

    static PrepareResult refused(ErrorCode refusal) {
        return new PrepareResult(null, refusal, null, null);
    }
}
