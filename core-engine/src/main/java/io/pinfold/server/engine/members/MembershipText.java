package io.pinfold.server.engine.members;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.storage.LogEntry;
import io.pinfold.wire.MalformedFrameException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The members in the format of {@code /zookeeper/config}, with the zxid of the last visible change as the version. The steps of a
 * change and the data directories are not visible. Stateless.
 */
public final class MembershipText {
    private static final String VERSION = "version=";

    private MembershipText() {}

    /** {@return the new text, or null if the text does not change} */
    public static byte @Nullable [] of(LogEntry entry, byte @Nullable [] shown) {
        try {
            String members = members(ClusterMembership.fromPayload(entry.payload()));
            String before = shown == null ? "" : new String(shown, StandardCharsets.UTF_8);
            boolean same = before.startsWith(members) && before.startsWith(VERSION, members.length());
            return members.isEmpty() || same
                    ? null
                    : (members + VERSION + Long.toHexString(entry.zxid())).getBytes(StandardCharsets.UTF_8);
        } catch (MalformedFrameException e) {
            throw new IllegalStateException("A membership in the log cannot be read: " + e.getMessage(), e);
        }
    }

    /** {@return one line for each member; empty during a change, and for a server without an address for peers} */
    private static String members(ClusterMembership membership) {
        StringBuilder text = new StringBuilder();
        for (ClusterMember member : membership.members()) {
            if (member.host().isEmpty() || membership.isJoint()) {
                return "";
            }
            if (membership.voters().contains(member.id()) || member.observer()) {
                text.append(member.line()).append('\n');
            }
        }
        return text.toString();
    }

    /** {@return the version in the text; -1 if there is no text} */
    public static long version(byte @Nullable [] shown) {
        String text = shown == null ? "" : new String(shown, StandardCharsets.UTF_8);
        int at = text.lastIndexOf(VERSION);
        return at < 0 ? -1 : Long.parseLong(text.substring(at + VERSION.length()), 16);
    }
}
