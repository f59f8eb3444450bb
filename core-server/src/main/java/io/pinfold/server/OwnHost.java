package io.pinfold.server;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the host name in a member's own {@code server.N} line. A container often starts while the DNS lacks its name, or still has
 * its previous address. Also warns of a name that resolves to an address which other machines cannot reach. Stateless.
 */
final class OwnHost {
    private static final Logger LOG = LoggerFactory.getLogger(PinfoldServer.class);
    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);
    private static final int LOOKUPS_PER_MESSAGE = 30;

    private OwnHost() {}

    /** {@return the configuration, with the current address for each client port that is bound to that name} Blocks until the name is right. */
    static ServerConfig await(ServerConfig config) throws InterruptedIOException {
        if (listensOnName(config)) {
            lookUp(config);
        }
        InetAddress clients = current(config.clientAddress(), config);
        InetAddress secure = config.security().secureAddress();
        ServerConfig moved = clients.equals(config.clientAddress()) ? config : config.withClientAddress(clients);
        return secure == null
                ? moved
                : moved.withSecurity(config.security().withSecureAddress(current(secure, config)));
    }

    /** {@return the first address for peers} Blocks until the name is right, because it can vanish again while the server recovers. */
    static InetSocketAddress peerAddress(ServerConfig config) throws InterruptedIOException {
        InetSocketAddress first = ServerConfigMapper.peerAddresses(config).get(0);
        return listensOnName(config) ? new InetSocketAddress(lookUp(config), first.getPort()) : first;
    }

    private static boolean listensOnName(ServerConfig config) {
        return !config.peersOnAllAddresses() && !ownName(config).isEmpty();
    }

    /** Debian maps a machine's own name to 127.0.1.1, and the member would listen only there. Blocks for name lookups. */
    static void warnIfLoopback(ServerConfig config) {
        String host = ownName(config);
        if (listensOnName(config)
                && isLoopback(host)
                && !config.members().stream().map(MemberAddress::host).allMatch(OwnHost::isLoopback)) {
            LOG.warn(
                    "host-is-loopback member={} host={} reason=the host in this member's own server.N line resolves to a"
                            + " loopback address, so the members on other machines cannot connect to it. Correct that name"
                            + " in /etc/hosts, or set quorumListenOnAllIPs=true",
                    config.memberId(),
                    host);
        }
    }

    private static boolean isLoopback(String host) {
        InetAddress address = new InetSocketAddress(host, 0).getAddress();
        return address != null && address.isLoopbackAddress();
    }

    /** {@return the host in the member's own line; empty if there is none, or it is an IP address, which waiting cannot correct} */
    private static String ownName(ServerConfig config) {
        return ServerConfigMapper.self(config)
                .map(MemberAddress::host)
                .filter(host -> !host.matches("[\\d.]+|.*:.*"))
                .orElse("");
    }

    private static InetAddress current(InetAddress address, ServerConfig config) throws InterruptedIOException {
        String name = new InetSocketAddress(address, 0).getHostString(); // without a reverse lookup
        return name.equalsIgnoreCase(ownName(config)) && !isLocal(address) ? lookUp(config) : address;
    }

    private static InetAddress lookUp(ServerConfig config) throws InterruptedIOException {
        String host = ownName(config);
        for (int attempt = 0; ; attempt++) {
            InetAddress address = new InetSocketAddress(host, 0).getAddress();
            if (address != null && isLocal(address)) {
                return address;
            }
            if (attempt % LOOKUPS_PER_MESSAGE == 0) {
                LOG.warn(
                        "host-unknown member={} host={} address={} reason=the host in this member's own server.N line does not"
                                + " resolve to an address of this machine yet, so the member waits. Correct the name if it is"
                                + " wrong, or set quorumListenOnAllIPs=true",
                        config.memberId(),
                        host,
                        address == null ? "none" : address.getHostAddress());
            }
            PinfoldServer.sleep(LOOKUP_INTERVAL, "the host " + host + " was known");
        }
    }

    private static boolean isLocal(InetAddress address) {
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException e) {
            return false; // the caller waits, and says why
        }
    }
}
