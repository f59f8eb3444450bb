package io.pinfold.console;

import io.pinfold.ConnectionLostException;
import io.pinfold.OperationTimeoutException;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.SessionExpiredException;
import io.pinfold.framework.Failures;
import java.util.concurrent.CompletableFuture;

/** Explains a request that the ensemble has not answered. The client's own message names only its call and its timeout. Stateless. */
final class Outage {
    /** The consequence for a change that has failed before its first write. */
    static final String UNCHANGED = "nothing was changed";

    private Outage() {}

    /**
     * {@return the same result, but an outage fails it with its cause and its consequence}
     *
     * @param consequence what it means that a request had no effect, as the beginning of a sentence
     */
    static <T> CompletableFuture<T> explain(MemberQueries queries, CompletableFuture<T> result, String consequence) {
        return result.exceptionallyCompose(failure -> {
            Throwable inner = Failures.innermost(failure);
            boolean isUnknown = inner instanceof OutcomeUnknownException;
            boolean isUnanswered = inner instanceof OperationTimeoutException
                    || inner instanceof ConnectionLostException
                    || inner instanceof SessionExpiredException;
            if (!isUnknown && !isUnanswered) {
                return CompletableFuture.failedFuture(failure);
            }
            return queries.ask(view -> view.status().serving()).thenApply(hasLeader -> {
                if (hasLeader && inner instanceof ConnectionLostException refused) {
                    throw refused; // its message names the cause, such as the limit of connections
                }
                String cause =
                        hasLeader ? "no quorum has answered in time" : "there is no quorum: this member has no leader";
                throw isUnknown
                        ? new OutcomeUnknownException(
                                null, "it is unknown whether the change was made, because " + cause)
                        : new IllegalArgumentException(consequence + ", because " + cause);
            });
        });
    }
}
