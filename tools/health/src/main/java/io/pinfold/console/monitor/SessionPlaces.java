package io.pinfold.console.monitor;

import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeKind;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The znodes of some sessions that may be places in the queue of a recipe, all at one moment. Immutable.
 *
 * @param byPath whose they are
 * @param isWhole whether all znodes of these sessions were looked at
 */
public record SessionPlaces(Map<String, ContenderInfo> byPath, boolean isWhole) {
    /** So many znodes are looked at. */
    public static final int MOST_ZNODES = 10_000;

    /** {@return the places of these sessions. On the node loop} */
    public static SessionPlaces of(EngineView view, Collection<Long> sessions) {
        Map<String, ContenderInfo> places = new LinkedHashMap<>();
        int left = MOST_ZNODES;
        boolean isWhole = true;
        for (long session : sessions) {
            int count = view.sessions().ephemeralCount(session);
            if (count > left) {
                isWhole = false;
                continue;
            }
            left -= count;
            for (String path : view.sessions().ephemerals(session)) {
                Znode node = RecipeKind.isAnyPlace(ZnodePath.name(path)) ? view.znode(path) : null;
                if (node != null) {
                    places.put(path, ContenderInfo.of(node));
                }
            }
        }
        return new SessionPlaces(places, isWhole);
    }
}
