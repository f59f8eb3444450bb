package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Records how a connection is opened and closed. Thread-safe. */
final class RecordedEvents implements ServerConnectionListener {
    /** Completes on the loop, just before the first attempt to connect. */
    final CompletableFuture<Void> resolved = new CompletableFuture<>();

    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    String next() throws InterruptedException {
        String next = events.poll(1, TimeUnit.MINUTES);
        assertNotNull(next, "No event has arrived");
        return next;
    }

    List<String> rest() {
        return List.copyOf(events);
    }

    @Override
    public void resolving(boolean isUnderWay) {
        if (!isUnderWay) {
            resolved.complete(null);
        }
    }

    @Override
    public void securing() {
        events.add("securing");
    }

    @Override
    public void connected() {
        events.add("connected");
    }

    @Override
    public void received(byte[] bytes, int offset, int length) {}

    @Override
    public void turnEnded() {}

    @Override
    public void disconnected(String reason) {
        events.add("disconnected: " + reason);
    }
}
