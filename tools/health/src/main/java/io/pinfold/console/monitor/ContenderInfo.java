package io.pinfold.console.monitor;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.Participant;
import io.pinfold.server.tree.Znode;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/**
 * Somebody who holds or waits, as the znode says. Immutable.
 *
 * @param name of the znode
 * @param owner what it says about itself
 * @param sessionId whose it is
 * @param token its fencing token
 * @param sinceMillis since when, by the clock of the leader
 * @param acl who may read that
 */
public record ContenderInfo(String name, String owner, long sessionId, long token, long sinceMillis, List<Acl> acl) {
    private static final int LONGEST = 200;

    public static ContenderInfo of(Znode node) {
        byte[] data = node.data();
        return new ContenderInfo(
                ZnodePath.name(node.path()),
                data == null ? "" : owner(data),
                node.ephemeralOwner(),
                node.czxid(),
                node.stat().ctime(),
                node.acl());
    }

    /** {@return the same as {@code pinfold why} shows it} */
    public Participant as(String role) {
        return new Participant(role, owner, token, Instant.ofEpochMilli(sinceMillis), sessionId, name, "");
    }

    private static String owner(byte[] data) {
        int length = 0;
        while (length < Math.min(data.length, LONGEST)
                && data[length] != 0) { // behind a candidate's id follow its metadata
            length++;
        }
        return new String(data, 0, length, StandardCharsets.UTF_8);
    }
}
