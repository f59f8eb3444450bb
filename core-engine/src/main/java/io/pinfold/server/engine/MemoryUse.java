package io.pinfold.server.engine;

/**
 * What one member holds of its {@link SharedMemory}. Immutable.
 *
 * @param dataBytes the logical size of the data
 * @param sessions the sessions of the whole ensemble
 * @param watches the watches as their limit counts them, including the room that is kept for those that have fired
 * @param connections the connections of clients
 * @param tlsConnections those of them that use TLS
 */
record MemoryUse(long dataBytes, long sessions, long watches, long connections, long tlsConnections) {
    long plainConnections() {
        return connections - tlsConnections;
    }

    /**
     * {@return the use after this member has taken its share of the clients of a member with the same load} A connection cannot be divided,
     * so the share includes room for a whole one. While the remaining members have that much, one of them can take the next client.
     *
     * @param remaining the number of members that share those clients
     * @param undividedWatches the part of the watches that each of these members may have to take in full
     */
    MemoryUse afterFailover(int remaining, long undividedWatches) {
        return plusShareOf(connections, watches, remaining, undividedWatches);
    }

    /** {@return the same as {@link #afterFailover}, if only these connections and watches have to be shared} */
    MemoryUse plusShareOf(long movedConnections, long movedWatches, int remaining, long undividedWatches) {
        return new MemoryUse(
                dataBytes,
                sessions,
                watches + share(movedWatches, undividedWatches, remaining),
                connections + share(movedConnections, 1, remaining),
                tlsConnections + share(Math.min(movedConnections, tlsConnections), 1, remaining));
    }

    private static long share(long total, long undivided, int members) {
        long divided = Math.max(0, total - undivided);
        return total - divided + divided / members;
    }
}
