package io.pinfold.client.session;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link ClientSession}. Immutable.
 *
 * @param servers the servers, at least one
 * @param timeoutMillis the requested session timeout
 * @param maxReplyBytes the longest accepted frame
 * @param seed determines the order of servers and the jitter of pauses
 * @param saslExchange the SASL login, or {@code null} for none
 * @param readOnly whether the client may use a server that answers only reads
 */
public record SessionOptions(
        List<ServerAddress> servers,
        int timeoutMillis,
        int maxReplyBytes,
        long seed,
        @Nullable SaslExchange saslExchange,
        boolean readOnly) {}
