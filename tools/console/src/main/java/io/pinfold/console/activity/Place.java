package io.pinfold.console.activity;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.server.engine.stats.RecentChanges.Change;
import io.pinfold.server.engine.stats.RecentChanges.Ephemeral;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The znode of somebody who holds or waits. Immutable.
 *
 * @param path its path
 * @param acl who may read it
 * @param kind what it stands for
 * @param owner whose it is
 */
public record Place(String path, List<Acl> acl, Kind kind, Ephemeral owner) {
    /** What a place stands for, and the verbs for it. */
    public enum Kind {
        LOCK("got", "waits for", "released", "lost"),
        READ("got the read lock", "waits for the read lock", "released the read lock", "lost the read lock"),
        WRITE("got the write lock", "waits for the write lock", "released the write lock", "lost the write lock"),
        CANDIDATE("leads", "is a candidate for", "resigned from", "lost the leadership of"),
        PERMIT("got a permit of", "waits for a permit of", "released a permit of", "lost a permit of");

        final String got;
        final String waits;
        final String released;
        final String lost;

        Kind(String got, String waits, String released, String lost) {
            this.got = got;
            this.waits = waits;
            this.released = released;
            this.lost = lost;
        }

        /** {@return the kind that stands for all that wait in the same queue} */
        Kind family() {
            return this == READ ? WRITE : this;
        }
    }

    /** {@return the place that was created or deleted; null if it is another change} */
    static @Nullable Place of(Change change) {
        Ephemeral owner = change.ephemeral();
        return owner == null ? null : of(change.path(), change.acl(), owner);
    }

    /** {@return an ephemeral znode as a place; null if it is none} */
    static @Nullable Place of(String path, List<Acl> acl, Ephemeral owner) {
        RecipeLayout.Marker marker = RecipeLayout.Marker.of(ZnodePath.name(path));
        if (marker == null) {
            return null;
        }
        Kind kind = switch (marker) {
            case LOCK -> Kind.LOCK;
            case READ -> Kind.READ;
            case WRITE -> Kind.WRITE;
            case CANDIDATE -> Kind.CANDIDATE;
            case PERMIT -> Kind.PERMIT;
        };
        boolean isMisplaced =
                kind == Kind.PERMIT && !ZnodePath.name(ZnodePath.parent(path)).equals(RecipeLayout.LEASES);
        return isMisplaced ? null : new Place(path, acl, kind, owner);
    }

    /** {@return what its owner calls itself} */
    String name() {
        return RecipeLayout.owner(owner.text());
    }
}
