package io.pinfold.client.net;

import io.pinfold.BadArgumentsException;
import io.pinfold.ZnodePath;
import io.pinfold.client.session.ServerAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed connect string: {@code host:port,host2:port,[::1]:2181/chroot}. An IPv6 address needs no brackets if no part
 * of it could be a port. Immutable.
 *
 * @param servers at least one
 * @param chroot a path without trailing slash, or empty for none
 */
public record ConnectString(List<ServerAddress> servers, String chroot) {
    private static final int DEFAULT_PORT = 2181;

    private static final Pattern SERVER_IN_CHROOT = Pattern.compile(",[^/,]+:\\d+(/|$)");
    /** Text that the JVM may parse as an IPv6 address without a name lookup. */
    private static final Pattern LITERAL = Pattern.compile("[0-9a-fA-F:][0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    /** {@return the parsed connect string; fails with a {@link BadArgumentsException} that names the mistake} */
    public static ConnectString parse(@Nullable String text) {
        if (text == null || text.isBlank()) {
            throw new BadArgumentsException(null, "The connect string is empty; expected host:port,host:port/chroot");
        }
        int scheme = text.indexOf("://");
        if (scheme >= 0) {
            String prefix = text.substring(0, scheme + 3);
            String advice = prefix.toLowerCase(Locale.ROOT).endsWith("srv://")
                    ? ", but DNS SRV records are not supported; list the servers that the records name"
                    : "; remove that prefix";
            throw flaw(text, "it begins with \"" + prefix + '"' + advice);
        }
        int slash = text.indexOf('/');
        String hosts = slash < 0 ? text : text.substring(0, slash);
        String chroot = slash < 0 ? "" : text.substring(slash).strip();
        if (chroot.equals(ZnodePath.ROOT)) {
            chroot = "";
        }
        String problem = chroot.isEmpty() ? null : ZnodePath.problem(chroot);
        if (problem != null) {
            throw flaw(text, "its chroot \"" + chroot + "\" " + problem);
        }
        if (SERVER_IN_CHROOT.matcher(chroot).find()) {
            throw flaw(text, "it lists servers after the chroot, which must appear once, at the end");
        }
        List<ServerAddress> servers = new ArrayList<>();
        for (String server : hosts.split(",", -1)) {
            servers.add(server(text, server.strip()));
        }
        return new ConnectString(List.copyOf(servers), chroot);
    }

    /** {@return each server as {@code host:port}, with an IPv6 address in brackets} */
    public List<String> addresses() {
        return servers.stream().map(ServerAddress::toString).toList();
    }

    /** {@return the socket address of one {@code host:port}, which is unresolved if the host is unknown} Blocks during the lookup. */
    public static InetSocketAddress resolve(String hostAndPort) {
        ServerAddress server = server(hostAndPort, hostAndPort);
        return new InetSocketAddress(server.host(), server.port());
    }

    private static ServerAddress server(String text, String server) {
        if (server.isEmpty()) {
            throw flaw(text, "it names an empty server");
        }
        if (server.indexOf(';') >= 0 || server.indexOf(' ') >= 0) {
            throw flaw(text, '"' + server + "\" is not one server; put commas between servers");
        }
        if (server.charAt(0) == '[') {
            int end = server.indexOf(']');
            if (end < 2) {
                throw flaw(text, "the address " + server + " has no closing bracket");
            }
            String rest = server.substring(end + 1);
            if (!rest.isEmpty() && rest.charAt(0) != ':') {
                throw flaw(text, "there is \"" + rest + "\" after the bracket of " + server);
            }
            return new ServerAddress(
                    server.substring(1, end), rest.isEmpty() ? DEFAULT_PORT : port(text, rest.substring(1)));
        }
        int colon = server.lastIndexOf(':');
        if (colon != server.indexOf(':')) {
            return ipv6(text, server, colon);
        }
        String host = colon < 0 ? server : server.substring(0, colon);
        if (host.isEmpty() || !host.chars().allMatch(ConnectString::isHostCharacter)) {
            throw flaw(text, '"' + host + "\" is not a valid host name");
        }
        return new ServerAddress(host, colon < 0 ? DEFAULT_PORT : port(text, server.substring(colon + 1)));
    }

    /** Without brackets, the digits after the last colon may be a port or the end of the address. */
    private static ServerAddress ipv6(String text, String server, int lastColon) {
        String shorter = server.substring(0, lastColon);
        String digits = server.substring(lastColon + 1);
        boolean hasPort = isIpv6(shorter) && digits.matches("\\d+");
        if (!isIpv6(server)) {
            if (hasPort) {
                return new ServerAddress(shorter, port(text, digits));
            }
            throw flaw(text, '"' + server + "\" is neither host:port nor an IPv6 address");
        }
        if (hasPort) {
            throw flaw(
                    text,
                    "the IPv6 address " + server + " needs brackets: [" + shorter + "]:" + digits + " if " + digits
                            + " is the port, else [" + server + "]:" + DEFAULT_PORT);
        }
        return new ServerAddress(server, DEFAULT_PORT);
    }

    private static boolean isIpv6(String text) {
        int zone = text.indexOf('%');
        String address = zone < 0 ? text : text.substring(0, zone);
        if (!LITERAL.matcher(address).matches() || zone >= 0 && text.indexOf(':', zone) >= 0) {
            return false;
        }
        try {
            InetAddress.getByName(address);
            return true;
        } catch (UnknownHostException e) {
            return false; // no literal address, so it is a host name
        }
    }

    private static boolean isHostCharacter(int c) {
        return Character.isLetterOrDigit(c) || c == '.' || c == '-' || c == '_';
    }

    private static int port(String text, String digits) {
        try {
            int port = Integer.parseInt(digits);
            if (port >= 1 && port <= 65535) {
                return port;
            }
        } catch (NumberFormatException e) {
            // reported below, with the text of the connect string
        }
        throw flaw(text, "\"" + digits + "\" is not a valid port (1 to 65535)");
    }

    private static BadArgumentsException flaw(String text, String flaw) {
        return new BadArgumentsException(
                null,
                "The connect string \"" + text + "\" cannot be used: " + flaw
                        + ". Expected: host:port,host:port/chroot");
    }
}
