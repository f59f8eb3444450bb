package io.pinfold.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.testing.scene.Servers;
import io.pinfold.testing.scene.TwoClients;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers and subscribers that block, with real threads. */
class WorkerThreadsTest extends TwoClients {
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

    @Override
    protected Servers.Kind kind() {
        return Servers.Kind.PINFOLD;
    }

    /** There are more workers than the callback executor ever has threads. */
    @Test
    @Tag("slow")
    void allWorkersRunAtOnceAndCallbacksStillRun() throws Exception {
        int workers = 300;
        WorkQueue<String> queue = open(WorkQueue.at(connect("127.0.0.1:" + port), path, Codec.TEXT));
        queue.putAll(Collections.nCopies(workers, "item"));
        AtomicInteger running = new AtomicInteger();
        try {
            open(queue.consume(workers, item -> {
                running.incrementAndGet();
                mayReturn.join();
            }));

            eventually(() -> running.get() == workers);
            assertEquals(workers, queue.size());
        } finally {
            mayReturn.complete(null);
        }
    }

    @Test
    void closingClientWaitsForASubscriber() throws Exception {
        WorkQueue<String> producer = open(WorkQueue.at(other, path, Codec.TEXT));
        producer.putAll(List.of("begun", "not begun"));
        PinfoldClient service = connect("127.0.0.1:" + port);
        Thread closer = new Thread(service::close);
        WorkQueue.at(service, path, Codec.TEXT).deliveries().subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(2);
            }

            @Override
            public void onNext(Delivery<String> delivery) {
                eventually(() -> producer.inspect().claims().size() == 2);
                closer.start();
                eventually(() -> producer.inspect().claims().size() < 2);
                delivery.ack();
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onComplete() {}
        });

        eventually(() -> closer.getState() == Thread.State.TERMINATED);

        assertEquals(1, producer.size());
        assertEquals(1, producer.take().count());
    }
}
