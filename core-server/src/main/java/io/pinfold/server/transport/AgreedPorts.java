package io.pinfold.server.transport;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens to clients and peers on the ports on which the members have agreed for this one, besides those of its configuration file.
 * Confined to the node loop; ports are opened beside it.
 */
public final class AgreedPorts {
    private static final Logger LOG = LoggerFactory.getLogger(AgreedPorts.class);

    /** Opens a port. */
    private interface Opening {
        void open(int port) throws IOException;
    }

    private final NodeLoop node;
    private final int memberId;
    private final @Nullable ListenAddress plain;
    private final ClientAcceptor clients;
    private final PeerConnectionManager peers;
    private final InetSocketAddress peerAddress;
    private final Set<Integer> clientPorts = new HashSet<>();
    private final Set<Integer> peerPorts = new HashSet<>();
    private final Set<Integer> missing = new HashSet<>();
    private ClusterMembership latest = ClusterMembership.of(List.of());

    /** @param plain where clients without TLS are served already; null for nowhere, also not on the ports that are agreed on */
    public AgreedPorts(
            NodeLoop node,
            int memberId,
            @Nullable ListenAddress plain,
            ClientAcceptor clients,
            PeerConnectionManager peers,
            InetSocketAddress peerAddress) {
        this.node = node;
        this.memberId = memberId;
        this.plain = plain;
        this.clients = clients;
        this.peers = peers;
        this.peerAddress = peerAddress;
        if (plain != null) {
            clientPorts.add(plain.address().getPort());
        }
        peerPorts.add(peerAddress.getPort());
    }

    /** These are the members now. */
    public void changed(ClusterMembership membership) {
        latest = membership;
        ClusterMember self = membership.find(memberId);
        if (self == null || self.host().isEmpty()) {
            return;
        }
        if (peerPorts.add(self.peerPort())) {
            open(
                    self.peerPort(),
                    peerPorts,
                    port -> peers.listen(new InetSocketAddress(peerAddress.getAddress(), port)));
        }
        String at = self.clients();
        int clientPort = clientPort(at);
        if (clientPort > 0 && plain != null && clientPorts.add(clientPort)) {
            open(
                    clientPort,
                    clientPorts,
                    port -> clients.open(plain.at(at.substring(0, Math.max(0, at.lastIndexOf(':'))), port)));
        }
    }

    /** {@return the port in {@code port} or {@code host:port}; 0 if there is none} */
    private static int clientPort(String clients) {
        String port = clients.substring(clients.lastIndexOf(':') + 1);
        return port.matches("\\d{1,5}") ? Integer.parseInt(port) : 0;
    }

    private void open(int port, Set<Integer> opened, Opening opening) {
        node.beside(() -> {
            try {
                opening.open(port);
                LOG.info("port-opened member={} port={} reason=the members agreed on it", memberId, port);
            } catch (IOException e) {
                node.loop().execute(() -> tryAgain(port, opened, e));
            }
        });
    }

    /** The port may still belong to a program that ends soon. */
    private void tryAgain(int port, Set<Integer> opened, IOException failure) {
        if (missing.add(port)) {
            LOG.warn("port-not-opened member={} port={} reason={}", memberId, port, failure.getMessage());
        }
        node.loop()
                .schedule(
                        () -> {
                            opened.remove(port);
                            changed(latest);
                        },
                        1,
                        TimeUnit.SECONDS);
    }
}
