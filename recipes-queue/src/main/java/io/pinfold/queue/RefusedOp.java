package io.pinfold.queue;

import io.pinfold.TransactionFailedException;
import io.pinfold.internal.RefusalText;

/** Converts the refusal of a queue's transaction to an exception about the caller's own operations. Stateless. */
final class RefusedOp {
    private RefusedOp() {}

    /**
     * {@return the refusal with the indexes of the caller's operations}
     *
     * @param refusal the refusal of the whole transaction
     * @param first the index of the caller's first operation
     * @param count the number of the caller's operations
     * @param consequence the consequence for the caller
     */
    static TransactionFailedException of(TransactionFailedException refusal, int first, int count, String consequence) {
        int place = refusal.failedOp() - first;
        String path = refusal.path().orElse(null);
        return new TransactionFailedException(
                place,
                refusal.codes().subList(first, first + count),
                path,
                consequence + ", and nothing else was changed: operation " + place + " on " + path + " "
                        + RefusalText.of(refusal.code()));
    }
}
