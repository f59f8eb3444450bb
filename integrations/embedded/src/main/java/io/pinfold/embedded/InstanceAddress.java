package io.pinfold.embedded;

import io.pinfold.server.ConfigException;
import io.pinfold.server.MemberAddress;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where an instance of the application is reached, written {@code host:clientPort:peerPort}. Immutable.
 *
 * @param host a host name or address; an IPv6 address without brackets
 * @param clientPort the port for clients
 * @param peerPort the port for the other members
 */
record InstanceAddress(String host, int clientPort, int peerPort) {
    static final int CLIENT_PORT = 2181;
    static final int PEER_PORT = 2888;

    private static final Pattern FORM =
            Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([^\\s:\\[\\]/,;=]+))(?::(\\d{1,5}))?(?::(\\d{1,5}))?");

    /** The case of a host name has no meaning, and addresses are compared. */
    InstanceAddress {
        host = host.toLowerCase(Locale.ROOT);
    }

    /** {@return the address in a text, with the usual ports where it names none} */
    static InstanceAddress parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw new ConfigException(
                    "\"" + text + "\" is not a valid instance address; expected host:clientPort:peerPort,"
                            + " such as app-1:2181:2888");
        }
        String literal = parts.group(1);
        return new InstanceAddress(
                literal == null ? parts.group(2) : literal,
                port(parts.group(3), CLIENT_PORT, text),
                port(parts.group(4), PEER_PORT, text));
    }

    private static int port(String digits, int usual, String text) {
        int port = digits == null ? usual : Integer.parseInt(digits);
        if (port < 1 || port > 65_535) {
            throw new ConfigException("\"" + text + "\" has the port " + port + "; valid ports are 1 to 65535");
        }
        return port;
    }

    /** {@return the address for clients} */
    String forClients() {
        return bracketed() + ":" + clientPort;
    }

    /** {@return the member with this number at this address} */
    MemberAddress member(int id) {
        return new MemberAddress(id, host, peerPort, 0, false, forClients());
    }

    private String bracketed() {
        return host.indexOf(':') < 0 ? host : "[" + host + "]";
    }

    @Override
    public String toString() {
        return forClients() + ":" + peerPort;
    }
}
