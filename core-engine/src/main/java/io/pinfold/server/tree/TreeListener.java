package io.pinfold.server.tree;

import io.pinfold.Acl;
import java.util.List;

/** Gets each change of a znode right after it took effect. Must not change the tree. Confined to the owner of the tree. */
public interface TreeListener {
    /** Ignores all changes. */
    TreeListener NONE = new TreeListener() {};

    /** A znode was created. */
    default void created(String path, Znode node, Znode parent) {}

    /** A znode was deleted. */
    default void deleted(String path, Znode node, Znode parent) {}

    /** A znode's data was set. */
    default void dataChanged(String path, Znode node) {}

    /** A znode has another access list. */
    default void aclChanged(String path, Znode node, List<Acl> before) {}
}
