package io.pinfold.backup;

import io.pinfold.ErrorCode;
import io.pinfold.Op;
import io.pinfold.PinfoldException;
import io.pinfold.TransactionFailedException;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Lets the servers check operations without committing them, by adding last operations that always fail. Stateless. */
final class TrialTransaction {
    /** The root cannot have both versions. */
    private static final List<Op> FAILING = List.of(Op.check(ZnodePath.ROOT, 0), Op.check(ZnodePath.ROOT, 1));

    /** What a trial takes besides its operations. */
    static final long EXTRA_BYTES = RequestLimit.bytesOf(FAILING);

    private TrialTransaction() {}

    /** {@return a version that a znode does not reach soon after this one, and that is not -1} */
    static int otherThan(int version) {
        return (version ^ Integer.MIN_VALUE) & ~1;
    }

    /** @throws TransactionFailedException if the servers would reject one of the operations */
    static void run(PinfoldClient client, List<Op> ops) {
        if (ops.isEmpty()) {
            return;
        }
        List<Op> doomed = new ArrayList<>(ops);
        doomed.addAll(FAILING);
        try {
            Retries.run(
                    client,
                    e -> !(e instanceof TransactionFailedException) && Retries.isTransient(e),
                    attempt -> client.multi(doomed));
        } catch (TransactionFailedException e) {
            if (e.failedOp() < ops.size()) {
                throw e;
            }
        }
    }

    /**
     * {@return the same failure, described by its znode and reason; which transaction failed means nothing to an operator}
     *
     * @param realPaths replaces the paths of a trial in a text
     */
    static TransactionFailedException rejection(
            String beginning, TransactionFailedException e, UnaryOperator<String> realPaths) {
        String path = e.path().map(realPaths).orElse(null);
        String reason = realPaths
                .apply(String.valueOf(e.getMessage()))
                .replaceFirst("^The transaction .*? failed: ", "")
                .replace("; nothing was changed", "");
        return new TransactionFailedException(
                e.failedOp(), e.codes(), path, beginning + " " + path + ": " + reason + remedy(e));
    }

    /** {@return what to do about a missing permission, as the end of a message; empty for other failures} */
    static String remedy(PinfoldException e) {
        return e.code() == ErrorCode.NO_AUTH
                ? "; log in with --auth-file FILE or --tls-cert FILE as a user who has this permission. If the ACL grants it"
                        + " to nobody, log in as the super user, which pinfold.superPasswordFile defines on the servers"
                : "";
    }
}
