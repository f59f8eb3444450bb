package io.pinfold.framework;

import io.pinfold.PinfoldException;

/**
 * What a {@link Contender} wants done; all names are names of children of the queue's directory. The calls come in the midst of the
 * contender's inputs, so they must not give it another one at once.
 */
interface ContenderActions {
    /** What became of a grant. */
    enum Grant {
        /** The place is held until the contender is withdrawn or loses it. */
        ACCEPTED,
        /** Nothing proves that the session is alive. */
        DOUBTED,
        /** The session of the znode is no longer the client's current one. */
        STALE
    }

    /** Creates {@code request} (the server appends the sequence) and lists at least the youngest children, sent together. */
    void enlist(String guid, String request, int round);

    /** Lists the directory. */
    void listPlaces(int round);

    /** Lists at least our znode and a few children before it. */
    void listPlacesUpTo(String name, int round);

    /** Syncs, then lists the directory, to find out the outcome of a creation. */
    void resolve(int round);

    /** Reads the metadata of our znode, which a listing contained. */
    void identify(String name, int round);

    /** Reports when this znode changes or is deleted, also if it is already deleted. */
    void watchPredecessor(String name);

    /** Reports whether a process has this place, also if it is already deleted; for a contender that does not wait. */
    void checkPredecessor(String name);

    /** Removes the watch. */
    void unwatchPredecessor(String name);

    /** Reports when our znode is deleted, also if it is already deleted. */
    void watchOwn(String name);

    /** Pauses, longer after each consecutive setback, then calls {@code pauseOver}. */
    void pause(int round, int setbacks);

    /** Deletes the znode, with retries until it is deleted. */
    void delete(String name);

    /** Offers the place to the caller. */
    Grant grant(String name, long czxid, long owner);

    /** Another contender holds the place, and this one does not wait. */
    void refuse();

    /** Ends the attempt with a failure. */
    void fail(PinfoldException cause);

    /** Ends the attempt with a failure, because the directory has no sequence numbers left to order its waiters. */
    void failExhausted();

    /** Another client deleted the znode of the held place. */
    void lose();

    /** The contender is finished; it is dropped when the earlier calls are done. */
    void done();
}
