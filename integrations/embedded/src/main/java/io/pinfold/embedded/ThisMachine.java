package io.pinfold.embedded;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The names and addresses of the machine. Stateless. */
final class ThisMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ThisMachine.class);
    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);
    private static final int LOOKUPS_PER_MESSAGE = 30;

    private ThisMachine() {}

    /** {@return its host name} */
    static String name() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            String name = System.getenv("HOSTNAME"); // the name is not in the DNS yet
            return name == null ? "localhost" : name;
        }
    }

    /** {@return whether a host is this machine} Blocks while the name is looked up; one that is not known is compared as text. */
    static boolean is(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (UnknownHostException | SocketException e) {
            return shortName(host).equalsIgnoreCase(shortName(name()));
        }
    }

    /** Blocks while the DNS knows none of the hosts, and none has this machine's name: a member would take itself for a client. */
    static void awaitNames(List<String> hosts) throws InterruptedException {
        for (int attempt = 0; hosts.stream().noneMatch(host -> isKnown(host) || is(host)); attempt++) {
            if (attempt % LOOKUPS_PER_MESSAGE == 0) {
                LOG.warn(
                        "hosts-unknown hosts={} reason=no member's host name can be resolved, so this instance cannot find"
                                + " out whether it is one; correct the names or the DNS, or call self(address)",
                        hosts);
            }
            Pause.of(LOOKUP_INTERVAL);
        }
    }

    private static boolean isKnown(String host) {
        try {
            return InetAddress.getByName(host) != null;
        } catch (UnknownHostException e) {
            return false; // the caller looks again, and says so
        }
    }

    /** {@return whether a name leads to the loopback interface} Blocks while it is looked up. */
    static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false; // another machine that is not there yet
        }
    }

    /** {@return the address of this instance's host} Blocks until it is known: a container often starts before its name is in the DNS. */
    static InetAddress awaitAddress(String host) throws InterruptedException {
        for (int attempt = 0; ; attempt++) {
            try {
                return InetAddress.getByName(host);
            } catch (UnknownHostException e) {
                if (attempt % LOOKUPS_PER_MESSAGE == 0) {
                    LOG.warn(
                            "host-unknown host={} reason=this instance is a member, and the others look for it by this name;"
                                    + " correct the name or the DNS",
                            host);
                }
                Pause.of(LOOKUP_INTERVAL);
            }
        }
    }

    private static String shortName(String host) {
        int dot = host.indexOf('.');
        return dot < 0 ? host : host.substring(0, dot);
    }
}
