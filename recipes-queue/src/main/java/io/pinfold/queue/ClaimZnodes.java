package io.pinfold.queue;

import io.pinfold.client.Session;
import java.util.List;

/**
 * The two ephemeral znodes of a claim, which one transaction created. Immutable.
 *
 * @param session the session that owns them
 * @param path the path of the claim's own znode
 * @param marker the path of the marker, which another claim may have after this one
 * @param token the czxid of both
 */
record ClaimZnodes(Session session, String path, String marker, long token) {
    List<String> paths() {
        return List.of(path, marker);
    }
}
