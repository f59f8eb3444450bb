package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.netty.handler.ssl.util.TrustManagerFactoryWrapper;
import io.pinfold.ClientClosedException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.SessionState;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.TransportSecurity;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.internal.TlsManagers;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The caller learns why its own process cannot connect. */
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConnectingFailsTest {
    private final PinfoldServer server = SecureServers.start("server");
    private final Error error = new NoSuchMethodError("of an older library");

    ConnectingFailsTest() throws IOException {}

    @AfterAll
    void stop() {
        server.close();
    }

    @TestFactory
    Stream<DynamicTest> errorReachesTheCallerOfEveryRecipe() {
        return RecipeWrites.all(Duration.ofMinutes(1)).entrySet().stream()
                .map(recipe -> dynamicTest(recipe.getKey(), () -> {
                    try (PinfoldClient client = clientWith(() -> {
                        throw error;
                    })) {
                        assertThatThrownBy(() -> recipe.getValue().at(client, "/recipe"))
                                .isInstanceOf(ClientClosedException.class)
                                .cause()
                                .isSameAs(error);
                    }
                }));
    }

    @Test
    void errorInTheHandshakeEndsAWaitWithoutATimeout() throws GeneralSecurityException {
        CompletableFuture<Void> waiting = new CompletableFuture<>();
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(null, null);
        Object trust = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {X509TrustManager.class}, (self, method, arguments) -> {
                    if (method.getName().equals("getAcceptedIssuers")) {
                        return new X509Certificate[0];
                    }
                    waiting.join();
                    throw error;
                });
        TlsManagers managers = new TlsManagers(keys, new TrustManagerFactoryWrapper((X509TrustManager) trust));
        try (PinfoldClient client = clientWith(() -> managers)) {
            CompletableFuture<?> lease = DistributedLock.at(client, "/lock").acquireAsync();
            waiting.complete(null);

            assertThatThrownBy(lease::join)
                    .cause()
                    .hasMessageContaining("Netty")
                    .cause()
                    .isSameAs(error);
        }
    }

    @Test
    void clientKeepsTryingAfterALackOfMemoryOrAnException() {
        AtomicInteger attempts = new AtomicInteger();
        try (PinfoldClient client = clientWith(() -> {
            if (attempts.incrementAndGet() == 1) {
                throw new OutOfMemoryError("for a moment");
            }
            throw new IllegalStateException("no keys yet");
        })) {
            awaitTrouble(client, "no keys yet");

            assertThat(client.sessionState()).isEqualTo(SessionState.SUSPENDED);
        }
    }

    @Test
    void slowHandshakeIsNamed() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                PinfoldClient client = PinfoldClient.builder("127.0.0.1:" + silent.getLocalPort())
                        .tls(SecureServers.identity("alice"))
                        .sessionTimeout(Duration.ofSeconds(3))
                        .build()) {
            awaitTrouble(client, "the TLS handshake did not finish in time");
        }
    }

    @Test
    void connectionLimitIsNamedAsAPossibleCause() throws IOException {
        TlsConfig alice = SecureServers.identity("alice");
        TransportSecurity bothPorts = TransportSecurity.defaults()
                .withSecureClients(SecureServers.identity("server"), 0)
                .withPlainPort(true);
        try (PinfoldServer limited = PinfoldServer.start(
                        ServerConfig.standalone().withMaxClientCnxns(1).withSecurity(bothPorts));
                PinfoldClient first = PinfoldClient.connect(limited.connectString())) {
            first.awaitConnected(Duration.ofMinutes(1));
            try (PinfoldClient plain = PinfoldClient.connect(limited.connectString());
                    PinfoldClient secure =
                            SecureServers.clientOf(limited, alice).build()) {
                awaitTrouble(plain, "maxClientCnxns");
                awaitTrouble(secure, "maxClientCnxns");
            }
        }
    }

    @Test
    void connectionLimitIsNotBlamedForACertificate() {
        try (PinfoldClient client =
                SecureServers.clientOf(server, TlsConfig.defaults()).build()) {
            awaitTrouble(client, "TLS failed");

            assertThatThrownBy(() -> client.awaitConnected(Duration.ZERO)).hasMessageNotContaining("maxClientCnxns");
        }
    }

    private static void awaitTrouble(PinfoldClient client, String reason) {
        await().untilAsserted(() ->
                assertThatThrownBy(() -> client.awaitConnected(Duration.ZERO)).hasMessageContaining(reason));
    }

    private PinfoldClient clientWith(Supplier<TlsManagers> managers) {
        return SecureServers.clientOf(server, TlsConfig.defaults().withManagers(managers))
                .build();
    }
}
