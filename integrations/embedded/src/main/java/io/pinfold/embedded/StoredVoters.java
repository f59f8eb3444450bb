package io.pinfold.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.MemberAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The voters that the ensemble has agreed on, which can differ from the members that an instance is configured with. Immutable.
 *
 * @param addresses where each voter is reached; a configured address takes precedence, because the stored one
 *     remains when a member is replaced
 * @param own the server ID of the voter with this instance's address; 0 if there is none
 */
record StoredVoters(List<InstanceAddress> addresses, int own) {
    static final String PATH = "/zookeeper/config";

    private static final Pattern SERVER = Pattern.compile("(?m)^server\\.(\\d+)=(.*)$");
    private static final Pattern CLIENT_PORT = Pattern.compile("(\\d+)(?:;|$)");

    /**
     * {@return the voters in the data of {@link #PATH}} A standalone server lists none there, so the configured members apply.
     */
    static StoredVoters parse(
            byte @Nullable [] data, List<InstanceAddress> configured, Predicate<InstanceAddress> isSelf) {
        List<InstanceAddress> voters = new ArrayList<>();
        int own = 0;
        for (Matcher line = SERVER.matcher(data == null ? "" : new String(data, UTF_8)); line.find(); ) {
            int id = Integer.parseInt(line.group(1));
            MemberAddress member = MemberAddress.parse(id, line.group(2));
            if (member.observer()) {
                continue;
            }
            InstanceAddress address = id <= configured.size() ? configured.get(id - 1) : address(member);
            voters.add(address);
            if (!configured.contains(address) && isSelf.test(address)) {
                own = id;
            }
        }
        return new StoredVoters(voters.isEmpty() ? configured : List.copyOf(voters), own);
    }

    private static InstanceAddress address(MemberAddress member) {
        Matcher port = CLIENT_PORT.matcher(member.clients());
        return new InstanceAddress(
                member.host(),
                port.find() ? Integer.parseInt(port.group(1)) : InstanceAddress.CLIENT_PORT,
                member.peerPort());
    }
}
