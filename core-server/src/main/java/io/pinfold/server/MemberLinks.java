package io.pinfold.server;

import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.transport.AgreedPorts;
import io.pinfold.server.transport.ClientAcceptor;
import io.pinfold.server.transport.NodeLoop;
import io.pinfold.server.transport.PeerConnectionManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The links to the other members of the ensemble, and the ports on which the members agreed. A server of its own has none, and one that
 * follows ZooKeeper opens them when it has taken over. Thread-safe.
 */
final class MemberLinks {
    private final ServerConfig config;
    private final NodeLoop node;
    private final ClientAcceptor clients;
    private final Supplier<String> health;
    private final @Nullable DynamicConfigFile file;
    private volatile Optional<PeerConnectionManager> peers = Optional.empty();
    private volatile @Nullable AgreedPorts ports;

    /** @param health what this member answers when another one asks for its health */
    MemberLinks(ServerConfig config, NodeLoop node, ClientAcceptor clients, Supplier<String> health) {
        this.health = health;
        this.config = config;
        this.node = node;
        this.clients = clients;
        Path dynamic = config.dynamicConfigFile();
        // As in ZooKeeper, the file belongs to the operator unless reconfig is enabled.
        file = dynamic != null && config.policy().reconfigEnabled()
                ? new DynamicConfigFile(dynamic, config.memberId())
                : null;
    }

    /** Takes the address for members, and says nothing to anybody. */
    void open() throws IOException {
        InetSocketAddress at = OwnHost.peerAddress(config);
        PeerConnectionManager opened = new PeerConnectionManager(
                node,
                config.memberId(),
                ServerConfigMapper.membership(config),
                ServerConfigMapper.elsewhere(config),
                at,
                ServerConfigMapper.peers(config.security()),
                ServerConfigMapper.clientAddresses(config));
        ports = new AgreedPorts(node, config.memberId(), ServerConfigMapper.plainClients(config), clients, opened, at);
        opened.reportHealth(health);
        peers = Optional.of(opened);
    }

    /** Links to the others, when the engine belongs to their ensemble. */
    void start() {
        peers.ifPresent(opened -> {
            opened.start();
            ServerConfigMapper.peerAddresses(config).stream()
                    .skip(1)
                    .forEach(at -> Objects.requireNonNull(ports).openFurther(at.getHostString(), at.getPort()));
            node.inputLater(engine -> changed(engine.membership()));
        });
    }

    /** These are the members now. On the node loop. */
    void changed(ClusterMembership membership) {
        peers.ifPresent(opened -> {
            opened.changed(membership);
            Objects.requireNonNull(ports).changed(membership);
        });
        updateFile();
    }

    /** Writes the members to the dynamic configuration file, unless this member is still replaying old changes. Any thread. */
    void updateFile() {
        DynamicConfigFile dynamic = file;
        if (dynamic != null && peers.isPresent()) {
            node.inputLater(engine -> {
                if (engine.status().inService()) {
                    dynamic.offer(engine.membership());
                    node.beside(dynamic.writer);
                }
            });
        }
    }

    /** {@return whether there is no link to a member} On the node loop. */
    boolean isMissing(int member) {
        return peers.orElseThrow().isMissing(member);
    }

    /** {@return what another member says about its health; does not complete without a link to it} */
    CompletableFuture<String> askHealth(int member) {
        return peers.map(opened -> node.ask(engine -> opened.askHealth(member)).thenCompose(answer -> answer))
                .orElseGet(CompletableFuture::new);
    }

    /** {@return when the certificate expires that this member shows the others; null if there is none} */
    @Nullable
    Instant certificateEnd() {
        return peers.map(PeerConnectionManager::certificateEnd).orElse(null);
    }

    /** Cuts this member off from the others, or ends that. */
    void isolate(boolean cut) {
        peers.ifPresent(opened -> node.call(engine -> {
            opened.isolate(cut);
            return true;
        }));
    }

    /** Ends all links as if this process had died. On the node loop. */
    void reset() {
        peers.ifPresent(PeerConnectionManager::reset);
    }

    void close() {
        peers.ifPresent(PeerConnectionManager::close);
    }
}
