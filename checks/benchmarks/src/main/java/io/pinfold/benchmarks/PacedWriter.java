package io.pinfold.benchmarks;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Writes with its own client, with a short pause after each answer. Thread-safe. */
final class PacedWriter implements AutoCloseable {
    private static final byte[] DATA = new byte[100];
    private static final int PAUSE_MILLIS = 3;

    private final PinfoldClient client;
    private final String path;
    private final WriteGap ofAll;
    private final WriteGap own = new WriteGap();

    PacedWriter(String servers, String path, ScheduledExecutorService threads, WriteGap ofAll) {
        this.client =
                PinfoldClient.builder(servers).operationTimeout(Clients.START).build();
        this.path = path;
        this.ofAll = ofAll;
        client.create(path, DATA);
        var _ = threads.scheduleWithFixedDelay(this::write, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void write() {
        try {
            client.set(path, DATA);
            own.answered();
            ofAll.answered();
        } catch (PinfoldException e) {
            return; // the next write follows at once
        }
    }

    /** {@return the intervals between the answers to this client} */
    WriteGap gap() {
        return own;
    }

    @Override
    public void close() {
        client.close();
    }
}
