package io.pinfold.internal.core;

import io.pinfold.ClientClosedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A session that knows whether an error, rather than the application, has closed its client. */
public interface StoppedSession {
    /**
     * {@return the exception for a call, with the error as its cause; empty if there was no such error}
     *
     * @param path the znode of the call, or {@code null}
     */
    Optional<ClientClosedException> stopFailure(@Nullable String path);
}
