package io.pinfold.server.transport;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the ports that a member can start without, as soon as that is possible: those on which the members have agreed for it, and its
 * further addresses for peers.
 * Confined to the node loop; ports are opened beside it.
 */
public final class AgreedPorts {
    private static final Logger LOG = LoggerFactory.getLogger(AgreedPorts.class);

    /** Opens a port. */
    private interface Opening {
        void open() throws IOException;
    }

    private final NodeLoop node;
    private final int memberId;
    private final @Nullable ListenAddress plain;
    private final ClientAcceptor clients;
    private final PeerConnectionManager peers;
    private final InetSocketAddress peerAddress;
    private final Set<Integer> clientPorts = new HashSet<>();
    private final Set<Integer> peerPorts = new HashSet<>();
    /** The failures that are in the log. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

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
        openAgreed(
                self.peerPort(),
                peerPorts,
                () -> peers.listen(new InetSocketAddress(peerAddress.getAddress(), self.peerPort())));
        int port = self.clientPort();
        if (port > 0 && plain != null) {
            openAgreed(port, clientPorts, () -> clients.open(plain.at(self.clientHost(), port)));
        }
    }

    /** Listens to peers at one more address of the configuration file, as soon as its network is there. Any thread. */
    public void openFurther(String host, int port) {
        open(port, () -> peers.listen(new InetSocketAddress(host, port)), () -> openFurther(host, port));
    }

    private void openAgreed(int port, Set<Integer> opened, Opening opening) {
        if (opened.add(port)) {
            open(
                    port,
                    () -> {
                        opening.open();
                        LOG.info("port-opened member={} port={} reason=the members agreed on it", memberId, port);
                    },
                    () -> {
                        opened.remove(port);
                        changed(latest);
                    });
        }
    }

    /** @param retry runs a second after a failure: the port may still belong to a program that ends soon */
    private void open(int port, Opening opening, Runnable retry) {
        node.beside(() -> {
            try {
                opening.open();
            } catch (IOException e) {
                if (reported.add(String.valueOf(e.getMessage()))) {
                    LOG.warn("port-not-opened member={} port={} reason={}", memberId, port, e.getMessage());
                }
                if (!node.loop().isShuttingDown()) {
                    node.loop().schedule(retry, 1, TimeUnit.SECONDS);
                }
            }
        });
    }
}
