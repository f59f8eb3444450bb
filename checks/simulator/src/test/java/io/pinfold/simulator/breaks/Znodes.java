package io.pinfold.simulator.breaks;

import io.pinfold.NoNodeException;
import io.pinfold.ZnodePath;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Reads and prunes whole trees, as an administrator does. A znode that is deleted meanwhile is skipped. */
final class Znodes {
    private Znodes() {}

    /** {@return a znode and all znodes below it by their paths, except for those of the server} */
    static SortedMap<String, Node> read(PinfoldClient reader, String path) {
        SortedMap<String, Node> nodes = new TreeMap<>();
        unlessDeleted(() -> {
            Node node = reader.get(path);
            nodes.put(path, node);
            if (node.stat().numChildren() > 0 || path.equals("/")) {
                reader.children(path).stream()
                        .map(name -> ZnodePath.child(path, name))
                        .filter(child -> !child.equals("/zookeeper"))
                        .forEach(child -> nodes.putAll(read(reader, child)));
            }
        });
        return nodes;
    }

    /** {@return the paths of the ephemeral znodes of a client} */
    static List<String> heldBy(PinfoldClient owner, PinfoldClient reader) {
        long session = owner.session().id();
        return read(reader, "/").entrySet().stream()
                .filter(node -> session != 0 && node.getValue().stat().ephemeralOwner() == session)
                .map(node -> node.getKey())
                .toList();
    }

    static void deleteEphemerals(PinfoldClient owner, PinfoldClient administrator, Predicate<String> paths) {
        heldBy(owner, administrator).stream()
                .filter(paths)
                .forEach(path -> unlessDeleted(() -> administrator.delete(path)));
    }

    private static void unlessDeleted(Runnable request) {
        try {
            request.run();
        } catch (NoNodeException deleted) {
            // Its recipe has deleted it since it was listed.
        }
    }
}
