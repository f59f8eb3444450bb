package io.pinfold.server.threads;

import java.util.concurrent.RejectedExecutionException;

/** A task was rejected because its thread could not be started. {@link ThreadShortage} has already logged that. */
public final class ThreadShortageException extends RejectedExecutionException {
    private static final long serialVersionUID = 1;

    ThreadShortageException() {
        super("the server cannot start another thread");
    }
}
