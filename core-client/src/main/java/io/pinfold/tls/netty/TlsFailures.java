package io.pinfold.tls.netty;

import io.netty.handler.ssl.NotSslRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a TLS connection failed, without quoting what the peer sent. Netty and the JDK put input that they cannot parse into their
 * messages, and a request that was sent without TLS may contain a password. Stateless.
 */
public final class TlsFailures {
    /** A chain of causes can be cyclic. */
    private static final int MAX_CAUSES = 16;
    /** The JDK continues this message with the name, as text and in hexadecimal. */
    private static final String ILLEGAL_SERVER_NAME = "Illegal server name";

    private TlsFailures() {}

    /** {@return the reason of a failure, which may be logged} The failure itself must not be logged, or become the cause of another. */
    public static String describe(Throwable failure) {
        @Nullable Throwable cause = failure;
        for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
            if (cause instanceof NotSslRecordException) {
                return "not an SSL/TLS record; does the other side use TLS?";
            }
            if (String.valueOf(cause.getMessage()).contains(ILLEGAL_SERVER_NAME)) {
                return "the client's server name indication is not a valid host name";
            }
            cause = cause.getCause();
        }
        return TlsFiles.reason(failure);
    }
}
