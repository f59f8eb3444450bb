package io.pinfold.console.diagnosis;

import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The tree as a client sees it. Znodes that it may not read count as missing. */
public record ClientTree(PinfoldClient client) implements RecipeLayout.Tree {
    /** A larger directory beside a lock is not listed just to rule out a semaphore. */
    private static final int MAX_PERMITS_LISTED = 1_000;

    @Override
    public @Nullable List<String> someChildren(String path) {
        try {
            Optional<Stat> stat = client.exists(path);
            if (stat.isEmpty()) {
                return null;
            }
            boolean isTooWide = ZnodePath.name(path).equals(RecipeLayout.LEASES)
                    && stat.get().numChildren() > MAX_PERMITS_LISTED;
            return isTooWide ? List.of("") : client.children(path);
        } catch (NoNodeException | NoAuthException e) {
            return null; // callers report what they cannot read when they read it
        }
    }

    @Override
    public byte @Nullable [] data(String path) {
        try {
            return client.get(path).data();
        } catch (NoNodeException | NoAuthException e) {
            return null; // as above
        }
    }
}
