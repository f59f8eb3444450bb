package io.pinfold.server.watch;

/**
 * Counts watches as Apache ZooKeeper does for its operators. It keeps those of children apart, and lists only the others. A
 * persistent watch belongs to both. Belongs to {@link WatchIndex}.
 */
public final class WatchCounts {
    private int watches;
    private int paths;
    private int watchers;
    private int childWatches;

    WatchCounts() {}

    /** {@return whether a watch is listed} */
    static boolean isListed(int kinds) {
        return (kinds & ~Watch.CHILD) != 0;
    }

    private static boolean isOfChildren(int kinds) {
        return (kinds & (Watch.CHILD | Watch.PERSISTENT)) != 0;
    }

    /** A watch has other kinds than before. */
    void changed(Watch<?> watch, int kindsBefore) {
        childWatches += difference(isOfChildren(kindsBefore), isOfChildren(watch.kinds));
        int more = difference(isListed(kindsBefore), isListed(watch.kinds));
        if (more != 0) {
            watches += more;
            watch.path.listed += more;
            watch.watcher.listed += more;
            int onlyOne = more > 0 ? 1 : 0;
            paths += watch.path.listed == onlyOne ? more : 0;
            watchers += watch.watcher.listed == onlyOne ? more : 0;
        }
    }

    private static int difference(boolean before, boolean after) {
        return (after ? 1 : 0) - (before ? 1 : 0);
    }

    boolean hasChildWatches() {
        return childWatches != 0;
    }

    /** {@return the listed watches} */
    public int watches() {
        return watches;
    }

    /** {@return the paths that have listed watches} */
    public int paths() {
        return paths;
    }

    /** {@return those who have listed watches} */
    public int watchers() {
        return watchers;
    }

    /** {@return the listed watches and those of children} */
    public int all() {
        return watches + childWatches;
    }
}
