package io.pinfold.client;

import io.pinfold.client.net.ConnectString;
import io.pinfold.client.session.SaslExchange;
import io.pinfold.internal.core.AclChoice;
import io.pinfold.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The settings of a client, from its {@link ClientBuilder}. Immutable. */
record ClientSettings(
        String name,
        ConnectString servers,
        Duration sessionTimeout,
        Duration operationTimeout,
        RetryPolicy retry,
        @Nullable Duration leaseMargin,
        @Nullable Executor callbacks,
        List<ClientObserver> observers,
        AclProvider acl,
        AclChoice aclChoice,
        int maxRequestBytes,
        int maxReplyBytes,
        @Nullable TlsConfig tls,
        @Nullable Supplier<SaslExchange> login,
        boolean readOnly,
        PathRule rule,
        @Nullable Duration shutdownGrace,
        @Nullable Resumed resumed) {
    /** A session that another client opened. */
    record Resumed(long sessionId, byte[] password) {}
}
