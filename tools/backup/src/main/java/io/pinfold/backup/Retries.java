package io.pinfold.backup;

import io.pinfold.ErrorCode;
import io.pinfold.OutcomeUnknownException;
import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import java.time.Duration;
import java.util.function.Predicate;

/** Repeats the steps of a restore. Each step must be safe to repeat after a lost reply. Stateless. */
final class Retries {
    private static final int MAX_ATTEMPTS = 20;
    private static final Duration MAX_OUTAGE = Duration.ofSeconds(60);

    /** A step, which may throw up to two types of checked exceptions. */
    interface Step<A extends Exception, B extends Exception> {
        /** Makes one attempt. They are numbered from 1. */
        void run(int attempt) throws A, B;
    }

    private Retries() {}

    /** Runs a step, and repeats it after a transient failure. */
    static <A extends Exception, B extends Exception> void run(PinfoldClient client, Step<A, B> step) throws A, B {
        run(client, Retries::isTransient, step);
    }

    /** Runs a step, and repeats it after a retryable failure as soon as the client is connected. Throws the last failure. */
    static <A extends Exception, B extends Exception> void run(
            PinfoldClient client, Predicate<PinfoldException> isRetryable, Step<A, B> step) throws A, B {
        for (int attempt = 1; ; attempt++) {
            try {
                step.run(attempt);
                return;
            } catch (PinfoldException e) {
                if (attempt == MAX_ATTEMPTS || !isRetryable.test(e)) {
                    throw e;
                }
                client.awaitConnected(MAX_OUTAGE);
            }
        }
    }

    static boolean isTransient(PinfoldException e) {
        return e instanceof OutcomeUnknownException || Failures.mayPass(e);
    }

    /** {@return whether the cause may be another client that has created, changed or deleted the same znode} */
    static boolean isRace(PinfoldException e) {
        return e.code() == ErrorCode.NODE_EXISTS || e.code() == ErrorCode.NO_NODE || e.code() == ErrorCode.BAD_VERSION;
    }

    static boolean isRaceOrTransient(PinfoldException e) {
        return isRace(e) || isTransient(e);
    }
}
