package io.pinfold.embedded;

import io.pinfold.server.ConfigException;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.TransportSecurity;
import io.pinfold.tls.TlsConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** How a member runs, if this instance is one. Changed only by the builder. */
final class MemberOptions {
    /** Longer than the usual garbage collections of an application. The end of a process is noticed without it. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** The heap is the application's. */
    private static final int LOG_BYTES = 4 << 20;

    /** The file in which a server writes whose data a directory has. */
    private static final String IDENTITY = "identity-a";

    @Nullable
    Path dataDir;

    @Nullable
    TlsConfig tls;

    @Nullable
    Path peerSecretFile;

    boolean plaintext;
    UnaryOperator<ServerConfig> edit = config -> config;

    /** Refuses also on an instance that is no member now what it would refuse if it were one. */
    void check() {
        if (dataDir == null) {
            throw new ConfigException("Call dataDir(path): a member keeps its data there");
        }
    }

    /** {@return whether the data directory belongs to a member, perhaps since a start that failed} */
    boolean hasData() {
        return dataDir != null && Files.exists(dataDir.resolve(IDENTITY));
    }

    /** {@return the configuration of this instance's member} Reads the secret. */
    ServerConfig config(Places places) throws InterruptedException {
        InstanceAddress own = places.members().get(places.own() - 1);
        InetAddress named = ThisMachine.awaitAddress(own.host());
        // Many machines know their own name as a loopback address, where the others would not find them.
        boolean isHidden = named.isLoopbackAddress()
                && !places.members().stream().map(InstanceAddress::host).allMatch(ThisMachine::isLoopback);
        InetAddress address = isHidden ? new InetSocketAddress(0).getAddress() : named;
        ServerConfig edited = edit.apply(ServerConfig.standalone()
                .withSecurity(security(own))
                .withElectionTimeout(ELECTION_TIMEOUT)
                .withHeartbeat(ELECTION_TIMEOUT.dividedBy(10))
                .withLogMemory(LOG_BYTES));
        if (!address.isLoopbackAddress()) {
            checkSecurity(edited.security(), own);
        }
        return edited.withPeersOnAllAddresses(isHidden || edited.peersOnAllAddresses())
                .withMemberId(places.own())
                .withMembers(places.memberAddresses())
                .withDataDir(dataDir)
                .withClientAddress(address)
                .withClientPort(own.clientPort());
    }

    private TransportSecurity security(InstanceAddress own) {
        TransportSecurity security =
                TransportSecurity.defaults().withPlaintextClients(plaintext).withPlaintextPeers(plaintext);
        if (peerSecretFile != null) {
            security = security.withPeerSecretFile(peerSecretFile);
        }
        return tls == null
                ? security
                : security.withSecurePeers(tls)
                        .withSecureClients(tls, own.clientPort())
                        .withPlainPort(false);
    }

    /** Says with the methods of the builder what the server would say with the keys of its configuration file, and insists on a proof. */
    private static void checkSecurity(TransportSecurity security, InstanceAddress own) {
        if (security.plainPort() && !security.plaintextClients()
                || security.peers() == null && !security.plaintextPeers()) {
            throw new ConfigException(
                    "Other hosts could eavesdrop on the connections of " + own + ": call tls(config), or"
                            + " allowPlaintext(true) and peerSecretFile(file) if only the instances can reach the network");
        }
        if (security.peers() == null && !security.hasPeerSecret()) {
            throw new ConfigException("Anyone who can reach " + own + " could impersonate a member: call tls(config) or"
                    + " peerSecretFile(file)");
        }
    }
}
