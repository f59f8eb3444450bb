package io.pinfold.queue;

import io.pinfold.ErrorCode;
import io.pinfold.ReadOp;
import io.pinfold.ReadResult;
import io.pinfold.queue.format.ItemBatches;
import java.util.List;
import java.util.stream.Stream;

/** Reads the znodes of claims, to find deletions whose events were missed. One request checks many claims. Stateless. */
final class ClaimCheck {
    private ClaimCheck() {}

    /** Calls {@link Claim#damaged} for each claim that lacks one of its znodes. A read that fails shows nothing. */
    static void start(QueueContext context, List<Claim> claims) {
        for (List<Claim> some : ItemBatches.byCount(claims)) {
            List<ReadOp> reads = some.stream()
                    .flatMap(claim -> Stream.of(claim.path(), claim.markerPath()))
                    .<ReadOp>map(ReadOp.GetData::new)
                    .toList();
            var _ = context.async().multiRead(reads).thenAccept(found -> {
                for (int i = 0; i < found.size(); i++) {
                    Claim claim = some.get(i / 2);
                    if (isDeleted(found.get(i), claim.lease().fencingToken())) {
                        claim.damaged();
                    }
                }
            });
        }
    }

    private static boolean isDeleted(ReadResult read, long czxid) {
        return read instanceof ReadResult.Data node
                ? node.stat().czxid() != czxid
                : read.equals(new ReadResult.Failed(ErrorCode.NO_NODE));
    }
}
