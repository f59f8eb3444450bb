package io.pinfold.server.engine.members;

import io.pinfold.server.consensus.ClusterMember;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Checks the parts of a line that {@link MemberParser} takes as they are. The parser must stay lenient, because earlier releases have
 * stored malformed lines. Stateless.
 */
public final class MemberSyntax {
    private static final int MAX_ID = 254;
    private static final int MAX_PORT = 65_535;

    private static final String HOST = "[^\\s\"'=\\[\\]]+";
    private static final String NAME = "[^\\s\"'=\\[\\]:]*";
    private static final String BARE_IPV6 = "\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*(?:%[\\w.-]+)?";

    /** {@code [host:]port}. ZooKeeper also tolerates a plus sign, leading zeros and trailing colons. */
    private static final Pattern CLIENT_ADDRESS =
            Pattern.compile("(?:(?:" + NAME + "|\\[" + HOST + "]|" + BARE_IPV6 + "):)?\\+?0*(?<port>\\d{1,5}):*");

    private MemberSyntax() {}

    /** {@return whether the server ID, the hosts and the ports are well-formed} No host is resolved. */
    public static boolean isValid(ClusterMember member) {
        return isBetween(1, member.id(), MAX_ID)
                && member.host().matches(HOST)
                && isBetween(1, member.peerPort(), MAX_PORT)
                && isBetween(0, member.electionPort(), MAX_PORT)
                && areClientAddresses(member.clients().split(";", -1));
    }

    /** ZooKeeper ignores what follows the second address. That is safe unless it could be another member. */
    private static boolean areClientAddresses(String[] parts) {
        return IntStream.range(0, parts.length)
                .allMatch(i -> parts[i].isBlank()
                        || isClientAddress(parts[i].trim())
                        || (i >= 2 && !parts[i].matches(".*:\\d.*")));
    }

    private static boolean isClientAddress(String text) {
        Matcher address = CLIENT_ADDRESS.matcher(text);
        return address.matches() && Integer.parseInt(address.group("port")) <= MAX_PORT;
    }

    private static boolean isBetween(int min, int value, int max) {
        return min <= value && value <= max;
    }
}
