package io.pinfold.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.NetUtil;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ProbeResult;
import io.pinfold.server.consensus.ProbeResult.Outcome;
import io.pinfold.server.engine.members.KnownMembers;
import io.pinfold.server.kerberos.KerberosMembers;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether another member answers at its address in this member's configuration file, and otherwise whether it answers at the
 * stored one. The leader decides when to probe. Confined to the node loop.
 */
final class AddressProber {
    /** TCP makes three attempts in this time. */
    private static final int CONNECT_TIMEOUT_MILLIS = 4_000;

    private final NodeLoop node;
    private final KnownMembers known;
    private final PeerSecurity security;
    private final ChannelGroup sockets;

    AddressProber(NodeLoop node, KnownMembers known, PeerSecurity security, ChannelGroup sockets) {
        this.node = node;
        this.known = known;
        this.security = security;
        this.sockets = sockets;
    }

    /**
     * Probes a member, and passes on the result exactly once, on the node loop.
     *
     * @param link the link to that member, if there is one
     */
    void probe(int member, @Nullable PeerHandler link, Consumer<ProbeResult> onResult) {
        ClusterMember listed = known.configured().find(member);
        ClusterMember stored = known.agreed().find(member);
        if (listed == null || stored == null) {
            onResult.accept(new ProbeResult(Outcome.NEITHER_WORKS, "which it does not know"));
            return;
        }
        long process = link == null ? 0 : link.probedProcess();
        boolean needsOldName = link != null && isCertifiedOnlyAs(stored, link);
        String address = NetUtil.toSocketAddressString(listed.host(), listed.peerPort());
        attempt(listed, process, error -> {
            if (error.isEmpty()) {
                onResult.accept(ProbeResult.SUCCESS);
            } else if (needsOldName) {
                onResult.accept(new ProbeResult(
                        Outcome.ONLY_OLD_WORKS,
                        address + ": " + error
                                + "; the certificate of its present connection names only the old host"));
            } else {
                attempt(stored, process, oldError -> {
                    Outcome outcome = oldError.isEmpty() ? Outcome.ONLY_OLD_WORKS : Outcome.NEITHER_WORKS;
                    onResult.accept(new ProbeResult(outcome, address + ": " + error));
                });
            }
        });
    }

    /** Even a member that only dials out needs its stored host if its certificate names no other. */
    private boolean isCertifiedOnlyAs(ClusterMember stored, PeerHandler link) {
        PeerSecurity.HostProof proof = security.hostNames() ? security.hostProof(link.context()) : null;
        return proof != null
                && known.addresses(stored.id()).stream()
                        .filter(entry -> !entry.equals(stored))
                        .map(ClusterMember::host)
                        .noneMatch(proof.names());
    }

    /**
     * While Kerberos is optional, an address works if the member answers there either with it or without it.
     *
     * @param onError gets the reason why the member does not answer at this address; an empty one if it does
     */
    private void attempt(ClusterMember at, long process, Consumer<String> onError) {
        KerberosMembers kerberos = security.kerberos();
        attemptOnce(at, process, error -> {
            if (!error.isEmpty() && kerberos != null && kerberos.alternates()) {
                attemptOnce(at, process, onError);
            } else {
                onError.accept(error);
            }
        });
    }

    private void attemptOnce(ClusterMember at, long process, Consumer<String> onError) {
        CompletableFuture<String> error = new CompletableFuture<>();
        var _ = error.thenAcceptAsync(onError, node.loop());
        node.beside(() -> {
            InetSocketAddress to = new InetSocketAddress(at.host(), at.peerPort()); // blocks for the lookup
            if (to.isUnresolved()) {
                error.complete("the host " + at.host() + " is not known");
            } else {
                node.loop().execute(() -> connect(to, new ProbeHandler(at, process, security, error), error));
            }
        });
    }

    private void connect(InetSocketAddress to, ProbeHandler handler, CompletableFuture<String> error) {
        ChannelInitializer<Channel> initializer = new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                sockets.add(channel);
                security.guard(channel, to, error::complete, keys -> {});
                channel.pipeline().addLast(handler);
            }
        };
        var _ = node.connect(to, CONNECT_TIMEOUT_MILLIS, initializer).addListener(done -> {
            if (!done.isSuccess()) {
                error.complete(ProbeHandler.reasonOf(done.cause()));
            }
        });
    }
}
