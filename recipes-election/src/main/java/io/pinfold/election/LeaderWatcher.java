package io.pinfold.election;

import io.pinfold.client.AsyncClient;
import io.pinfold.framework.PlaceNames;

/** A way to find the leader. Confined to its observer's executor. */
abstract class LeaderWatcher {
    final AsyncClient async;
    final String path;
    final PlaceNames names;
    /** Receives the results. */
    final LeaderObserver observer;

    LeaderWatcher(AsyncClient async, String path, PlaceNames names, LeaderObserver observer) {
        this.async = async;
        this.path = path;
        this.names = names;
        this.observer = observer;
    }

    /** Finds the leader, and reports later changes. Replaces an earlier search. */
    abstract void findLeader();

    /** Removes all watches. */
    abstract void close();
}
