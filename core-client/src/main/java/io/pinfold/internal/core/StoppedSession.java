package io.pinfold.internal.core;

import io.pinfold.PinfoldException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A session that knows whether an error or refused credentials, rather than the application, have closed its client. */
public interface StoppedSession {
    /**
     * {@return the exception for a call, which says why the client has stopped; empty if neither has happened}
     *
     * @param path the znode of the call, or {@code null}
     */
    Optional<PinfoldException> stopFailure(@Nullable String path);
}
