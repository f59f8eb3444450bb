package io.pinfold.framework;

import io.pinfold.Acl;
import io.pinfold.ZnodePath;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The options of a contender's place in a queue. Immutable: each method returns a changed copy.
 *
 * @param directory path of the znode whose children are the queue; created as a container when it is missing
 * @param names the names of the places
 * @param ranking determines which places are held
 * @param data the data of the contender's znode, or {@code null} for none
 * @param acl the access control list of the contender's znode
 * @param onDataChanged called when another client changed the data of a lease's znode; runs between the contention's
 *     own steps, so it must pass slow work to another executor
 * @param onPredecessorRead called while the contender waits with the data of the znode before it, at the beginning and
 *     after each change; runs like {@code onDataChanged}
 * @param isObserved whether the client counts the place among its leases: its observers are notified, and the process
 *     may wait for its end at shutdown
 */
public record PlaceTerms(
        String directory,
        PlaceNames names,
        Ranking ranking,
        byte @Nullable [] data,
        List<Acl> acl,
        BiConsumer<Lease, byte[]> onDataChanged,
        Consumer<byte[]> onPredecessorRead,
        boolean isObserved) {

    /**
     * Checks the path and copies the list.
     *
     * @param directory path of the znode whose children are the queue
     * @param names the names of the places
     * @param ranking determines which places are held
     * @param data the data of the contender's znode
     * @param acl the access control list of the contender's znode
     * @param onDataChanged called when another client changed the data of a lease's znode
     * @param onPredecessorRead called with the data of the znode before the contender's own
     * @param isObserved whether the client counts the place among its leases
     */
    // With a compact constructor, javac 17 would drop @Nullable from the class file.
    public PlaceTerms(
            String directory,
            PlaceNames names,
            Ranking ranking,
            byte @Nullable [] data,
            List<Acl> acl,
            BiConsumer<Lease, byte[]> onDataChanged,
            Consumer<byte[]> onPredecessorRead,
            boolean isObserved) {
        ZnodePath.check(directory);
        this.directory = directory;
        this.names = names;
        this.ranking = ranking;
        this.data = data;
        this.acl = List.copyOf(acl);
        this.onDataChanged = onDataChanged;
        this.onPredecessorRead = onPredecessorRead;
        this.isObserved = isObserved;
    }

    /**
     * {@return options for an exclusive place: the first contender in the queue holds it}
     *
     * @param directory path of the znode whose children are the queue
     * @param names the names of the places
     */
    public static PlaceTerms exclusive(String directory, PlaceNames names) {
        return new PlaceTerms(
                directory, names, Ranking.first(names), null, Acl.OPEN, (lease, data) -> {}, data -> {}, true);
    }

    /**
     * {@return the same options with another ranking}
     *
     * @param rule determines which places are held
     */
    public PlaceTerms withRanking(Ranking rule) {
        return new PlaceTerms(directory, names, rule, data, acl, onDataChanged, onPredecessorRead, isObserved);
    }

    /**
     * {@return the same options with other data}
     *
     * @param bytes the data of the contender's znode
     */
    public PlaceTerms withData(byte @Nullable [] bytes) {
        return new PlaceTerms(directory, names, ranking, bytes, acl, onDataChanged, onPredecessorRead, isObserved);
    }

    /**
     * {@return the same options with another access control list}
     *
     * @param entries the list of the contender's znode; contenders must be able to read each other's znodes
     */
    public PlaceTerms withAcl(List<Acl> entries) {
        return new PlaceTerms(directory, names, ranking, data, entries, onDataChanged, onPredecessorRead, isObserved);
    }

    /**
     * {@return the same options with another listener for changes of the data}
     *
     * @param listener called with the lease and the new data
     */
    public PlaceTerms withOnDataChanged(BiConsumer<Lease, byte[]> listener) {
        return new PlaceTerms(directory, names, ranking, data, acl, listener, onPredecessorRead, isObserved);
    }

    /**
     * {@return the same options with another listener for the predecessor's data}
     *
     * @param listener called with the data of the znode before the contender's own
     */
    public PlaceTerms withOnPredecessorRead(Consumer<byte[]> listener) {
        return new PlaceTerms(directory, names, ranking, data, acl, onDataChanged, listener, isObserved);
    }

    /** {@return the same options for an internal place that is no lease of the user} */
    public PlaceTerms unobserved() {
        return new PlaceTerms(directory, names, ranking, data, acl, onDataChanged, onPredecessorRead, false);
    }
}
