package io.pinfold.server.consensus;

import java.util.UUID;

/**
 * The greeting of a peer, which the transport has authenticated. It describes the peer when the link was opened. Immutable.
 *
 * @param cluster the peer's cluster; of a peer that belongs to none yet, the one that it would found
 * @param incarnation number of the peer's data directory, made anew when the directory is lost
 * @param joined whether the peer belongs to the cluster
 * @param history whether the peer has a snapshot or an entry in its log
 * @param configured the members that its configuration file lists
 * @param declaredNew whether the operator declared its ensemble new, and it has no data yet
 * @param ready whether the peer had already been ready since it started
 * @param clients where the peer serves clients
 */
public record PeerHello(
        UUID cluster,
        long incarnation,
        boolean joined,
        boolean history,
        ConfiguredMembers configured,
        boolean declaredNew,
        boolean ready,
        ClientAddresses clients) {
    /** Creates a greeting without configuration and addresses. */
    public PeerHello(UUID cluster, long incarnation, boolean joined, boolean history) {
        this(cluster, incarnation, joined, history, ConfiguredMembers.UNKNOWN, false, true, ClientAddresses.UNKNOWN);
    }

    /** {@return the same of a peer that has been ready, or has not} */
    public PeerHello withReady(boolean wasReady) {
        return new PeerHello(cluster, incarnation, joined, history, configured, declaredNew, wasReady, clients);
    }

    /** {@return the same of a peer with another configuration file} */
    public PeerHello withConfigured(ConfiguredMembers file) {
        return new PeerHello(cluster, incarnation, joined, history, file, declaredNew, ready, clients);
    }

    /** {@return the same of a peer that serves clients there} */
    public PeerHello withClients(ClientAddresses addresses) {
        return new PeerHello(cluster, incarnation, joined, history, configured, declaredNew, ready, addresses);
    }
}
