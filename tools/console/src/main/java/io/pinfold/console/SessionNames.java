package io.pinfold.console;

import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.console.monitor.ContenderInfo;
import io.pinfold.console.monitor.TreeCursor;
import io.pinfold.console.monitor.Visibility;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;

/** Finds out what sessions call themselves: owners of locks and candidates leave a name. On the node loop. */
final class SessionNames {
    private static final int MOST_LOOKED_AT = 8;

    private SessionNames() {}

    /** {@return a name; empty if the session left none that the viewer may read} */
    static String of(EngineView view, Viewer viewer, long session) {
        Znode node = view.sessions().ephemeralAfter(session, null);
        for (int i = 0; i < MOST_LOOKED_AT && node != null; i++) {
            if (RecipeLayout.Marker.of(TreeCursor.nameOf(node)) != null && viewer.maySee(Visibility.of(node))) {
                return ContenderInfo.of(node).owner();
            }
            node = view.sessions().ephemeralAfter(session, node);
        }
        return "";
    }
}
