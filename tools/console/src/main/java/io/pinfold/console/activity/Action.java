package io.pinfold.console.activity;

import io.pinfold.server.engine.stats.RecentChanges.Change;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that a session did, or that happened to it, as a sentence: name, verb, path, note. Immutable.
 *
 * @param sessionId the session; 0 for the server itself
 * @param name what it calls itself in the recipe; may be empty
 * @param verb such as {@code got} or {@code put 2 items into}
 * @param target what the path is
 * @param path the recipe or the znode
 * @param note such as the fencing token; may be empty
 * @param changes the changes behind it, all of one transaction; at least one
 * @param place the znode that the name comes from, which may be none of those; null if it is one of them
 */
public record Action(
        long sessionId,
        String name,
        String verb,
        Target target,
        String path,
        String note,
        List<Change> changes,
        @Nullable Place place) {
    /** What an action is about. */
    public enum Target {
        /** A lock, a semaphore or an election. */
        LOCK,
        QUEUE,
        ZNODE
    }

    /** {@return a change that belongs to no recipe, in the words of znodes} */
    public static Action of(Change change) {
        String verb = switch (change.type()) {
            case CREATED -> "created";
            case DELETED -> "deleted";
            case DATA_CHANGED -> "changed";
            case ACL_CHANGED -> "changed the access to";
        };
        return new Action(change.sessionId(), "", verb, Target.ZNODE, change.path(), "", List.of(change), null);
    }

    /** {@return the time of the transaction, by the clock of the leader} */
    public long timeMillis() {
        return changes.get(0).timeMillis();
    }
}
