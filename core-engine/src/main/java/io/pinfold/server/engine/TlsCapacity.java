package io.pinfold.server.engine;

import static io.pinfold.server.engine.SharedMemory.CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.SESSION_BYTES;
import static io.pinfold.server.engine.SharedMemory.TLS_CONNECTION_BYTES;
import static io.pinfold.server.engine.SharedMemory.WATCH_BYTES;

/**
 * The current limit for TLS connections, which applies in addition to the {@link Capacity}. That counts every connection as a plaintext one,
 * so its loans would admit more TLS connections than the heap can hold. This limit lowers no other one. Immutable.
 *
 * @param baseConnections the connections of any kind that are always admitted
 * @param freeBytes what the data, sessions and watches in use leave of the heap
 */
public record TlsCapacity(int baseConnections, long freeBytes) {
    /** Admits every connection. */
    public static final TlsCapacity UNLIMITED = new TlsCapacity(Integer.MAX_VALUE, 0);

    static TlsCapacity of(SharedMemory budget, MemoryUse use) {
        long usedBytes = use.dataBytes() + use.sessions() * SESSION_BYTES + use.watches() * WATCH_BYTES;
        return budget.isConnectionLimitFixed()
                ? UNLIMITED
                : new TlsCapacity(budget.baseConnections(), budget.usableHeapBytes() - usedBytes);
    }

    /** {@return how many TLS connections are admitted beside this many plaintext ones} */
    public long limitBeside(long plainConnections) {
        long fitting = (freeBytes - plainConnections * CONNECTION_BYTES) / TLS_CONNECTION_BYTES;
        return Math.max(0, Math.max(baseConnections - plainConnections, fitting));
    }
}
