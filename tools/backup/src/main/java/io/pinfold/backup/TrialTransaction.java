package io.pinfold.backup;

import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.util.ArrayList;
import java.util.List;

/** Lets the servers check operations without committing them, by adding a last operation that always fails. Stateless. */
final class TrialTransaction {
    /** No znode has this version. */
    static final int WRONG_VERSION = Integer.MAX_VALUE;

    private TrialTransaction() {}

    /** @throws TransactionFailedException if the servers would reject one of the operations */
    static void run(PinfoldClient client, List<Op> ops) {
        List<Op> doomed = new ArrayList<>(ops);
        doomed.add(Op.check(ZnodePath.ROOT, WRONG_VERSION));
        for (int attempt = 1; !ops.isEmpty(); attempt++) {
            try {
                client.multi(doomed);
                return;
            } catch (TransactionFailedException e) {
                if (e.failedOp() < ops.size()) {
                    throw e;
                }
                return;
            } catch (PinfoldException e) {
                SubtreeRestore.awaitRetry(client, e, attempt);
            }
        }
    }

    /** {@return the same failure, described by its znode and reason; which transaction failed means nothing to an operator} */
    static TransactionFailedException rejection(String beginning, TransactionFailedException e) {
        String path = e.path().orElse(null);
        String reason = String.valueOf(e.getMessage())
                .replaceFirst("^The transaction .*? failed: ", "")
                .replace("; nothing was changed", "");
        return new TransactionFailedException(e.failedOp(), e.codes(), path, beginning + " " + path + ": " + reason);
    }
}
