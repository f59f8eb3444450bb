package io.pinfold;

import org.jspecify.annotations.Nullable;

/** The application closed the client before the call could take effect. */
public final class ClientClosedException extends PinfoldException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param path the znode concerned, or {@code null}
     * @param message what happened, in a sentence
     */
    public ClientClosedException(@Nullable String path, String message) {
        super(ErrorCode.SESSION_EXPIRED, path, message, null);
    }

    /**
     * Creates the exception of a client that has closed itself.
     *
     * @param path the znode concerned, or {@code null}
     * @param message what happened, in a sentence
     * @param cause what has stopped the client
     */
    public ClientClosedException(@Nullable String path, String message, Throwable cause) {
        super(ErrorCode.SESSION_EXPIRED, path, message, cause);
    }
}
