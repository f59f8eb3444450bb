package io.pinfold.console;

import io.pinfold.Acl;
import io.pinfold.AuthId;
import io.pinfold.NoNodeException;
import io.pinfold.console.monitor.Visibility;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Authorizer;
import io.pinfold.server.tree.Znode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Somebody who looks at the pages, with the rights of a client and no others. Immutable but for the login.
 *
 * @param user the name of the login; empty without one
 * @param login how long it lasts; null without one
 * @param person who the server takes the person for
 * @param identities the same, as access control lists compare it
 * @param authorizer decides by the server's rules
 */
record Viewer(
        String user, @Nullable Login login, Clients.Person person, List<AuthId> identities, Authorizer authorizer) {
    Viewer(String user, @Nullable Login login, Clients.Person person, Authorizer authorizer) {
        this(user, login, person, person.identities(), authorizer);
    }

    boolean isLoggedIn() {
        return login != null;
    }

    /** {@return why the login ended; empty while it lasts, and without one} */
    String end() {
        return login == null ? "" : login.end();
    }

    boolean mayRead(List<Acl> acl) {
        return may(Acl.READ, acl);
    }

    /** {@return whether the viewer may be told a path that it did not name itself} */
    boolean maySee(Visibility visibility) {
        return visibility.allows(this::mayRead);
    }

    boolean may(int permission, List<Acl> acl) {
        return authorizer.permits(acl, permission, identities);
    }

    /** {@return a znode, or null if there is none that the viewer may read} */
    @Nullable
    Znode find(EngineView view, String path) {
        Znode node = view.znode(path);
        return node != null && mayRead(node.acl()) ? node : null;
    }

    /** {@return a znode; throws if there is none that the viewer may read} */
    Znode read(EngineView view, String path) throws NoNodeException {
        Znode node = find(view, path);
        if (node == null) {
            throw new NoNodeException(path, "the znode does not exist, or you may not read it");
        }
        return node;
    }
}
