package io.pinfold.shell;

import io.pinfold.BadArgumentsException;
import io.pinfold.UnimplementedException;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.Locale;
import java.util.Set;

/** Deletes a znode and all below it, after it has told how many they are. Confined to one thread. */
final class SubtreeDeletion {
    private static final Set<String> KEPT = Set.of("/", "/zookeeper");
    /** Servers before 3.6 do not count. */
    private static final int ALL = Integer.MAX_VALUE;

    private final PinfoldClient client;
    private final Workspace workspace;

    SubtreeDeletion(PinfoldClient client, Workspace workspace) {
        this.client = client;
        this.workspace = workspace;
    }

    /** {@return 0, or 1 if the user does not agree} */
    int delete(String path, boolean isAgreed) throws IOException {
        if (KEPT.contains(path)) { // before the user is asked
            throw new BadArgumentsException(path, path + " cannot be deleted; specify a znode below it");
        }
        if (!agrees(path, !isAgreed && Screen.isInteractive())) {
            workspace.err().println("Nothing was deleted");
            return 1;
        }
        client.deleteRecursively(path);
        return 0;
    }

    /** Says what there is below a znode, and asks again if others created more before the answer. */
    private boolean agrees(String path, boolean isAsked) throws IOException {
        int agreed = 0;
        for (int below = count(path); below > agreed; below = count(path)) {
            String count = below == ALL ? "all" : String.format(Locale.ROOT, "%,d", below);
            String scope = path + " and " + count + (below == 1 ? " znode" : " znodes") + " below it";
            if (!isAsked) {
                workspace.err().println("Deleting " + scope);
                return true;
            }
            if (!workspace.confirms("Delete " + scope + "? [y/N] ")) {
                return false;
            }
            agreed = below;
        }
        return true;
    }

    private int count(String path) {
        try {
            return client.countDescendants(path);
        } catch (UnimplementedException e) {
            return ALL; // the server cannot count, so the user is asked
        }
    }
}
