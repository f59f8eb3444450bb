package io.pinfold.server.engine;

/**
 * What one member holds of its {@link SharedMemory}. Immutable.
 *
 * @param dataBytes the logical size of the data
 * @param sessions the sessions of the whole ensemble
 * @param watches the watches as their limit counts them, including the room that is kept for those that have fired
 * @param connections the connections of clients
 */
record MemoryUse(long dataBytes, long sessions, long watches, long connections) {}
