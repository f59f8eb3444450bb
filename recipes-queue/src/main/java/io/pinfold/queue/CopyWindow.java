package io.pinfold.queue;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * Limits the payloads that a queue's {@linkplain StoredRetry stored retries} have in flight. A batch of large items would
 * otherwise fill the connection, and hold up the client's other requests and its heartbeats. Copies start in the order of their
 * arrival. Confined to the queue's executor.
 */
final class CopyWindow {
    private static final int MAX_BYTES = 256 * 1024;

    private record Copy(int bytes, Runnable start) {}

    private final Executor executor;
    private final Queue<Copy> waiting = new ArrayDeque<>();
    private long bytesInFlight;

    /** Creates an empty window, whose copies start on the queue's executor. */
    CopyWindow(Executor executor) {
        this.executor = executor;
    }

    /** Starts a copy as soon as it fits, or is the only one. It must then call {@link #leave} with the same size. */
    void enter(int bytes, Runnable start) {
        waiting.add(new Copy(bytes, start));
        startNext();
    }

    void leave(int bytes) {
        bytesInFlight -= bytes;
        startNext();
    }

    private void startNext() {
        while (!waiting.isEmpty()
                && (bytesInFlight == 0 || bytesInFlight + waiting.element().bytes() <= MAX_BYTES)) {
            Copy copy = waiting.remove();
            bytesInFlight += copy.bytes();
            executor.execute(copy.start());
        }
    }
}
