package io.pinfold.server.admin;

import io.pinfold.Acl;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.List;

/** Decides which paths may be shown without a login, by the rule of the alarms. Confined to the node loop. */
final class PublicPaths {
    /** A longer path is not public, so that a check stays short. */
    private static final int MAX_LENGTH = 1_000;

    private PublicPaths() {}

    /** {@return whether a client without an identity may read a znode and its ancestors, as far as they exist} */
    static boolean contains(EngineView view, String path) {
        if (path.length() > MAX_LENGTH) {
            return false;
        }
        Znode node = view.znode(path);
        for (int end = path.lastIndexOf('/'); node == null && end >= 0; end = path.lastIndexOf('/', end - 1)) {
            node = view.znode(path.substring(0, Math.max(end, 1)));
        }
        for (; node != null; node = node.parent()) {
            if (!view.authorizer().permits(node.acl(), Acl.READ, List.of())) {
                return false;
            }
        }
        return true;
    }
}
