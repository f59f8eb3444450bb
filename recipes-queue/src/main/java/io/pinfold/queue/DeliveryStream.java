package io.pinfold.queue;

import io.pinfold.client.UserCode;
import io.pinfold.framework.Failures;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.lease.LeaseRunner;
import io.pinfold.internal.lease.LeasedWork;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One subscription to the items of a queue. Claims as many items as the subscriber requests. All steps, including the
 * subscriber's, run on their own serial executor, so a slow subscriber delays no other one.
 */
final class DeliveryStream<T> implements Flow.Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryStream.class);
    private static final int WIDEST = 64;

    private final ClaimDispatcher<T> queue;
    private final String path;
    private final LeaseRunner runner;
    private final Executor serial;
    private final Flow.Subscriber<? super Delivery<T>> subscriber;
    // Confined to the serial executor.
    private final Set<CompletableFuture<List<ClaimDelivery<T>>>> takes = new LinkedHashSet<>();
    private long wanted;
    private boolean over;

    private DeliveryStream(
            ClaimDispatcher<T> queue, QueueOptions<T> options, Flow.Subscriber<? super Delivery<T>> subscriber) {
        this.queue = queue;
        this.path = options.layout().root();
        this.runner =
                new LeaseRunner(options.client().runtime()).inOtherThreads().forHandlers();
        this.serial = new SerialExecutor(options.client().runtime().workerExecutor());
        this.subscriber = subscriber;
    }

    static <T> void begin(
            ClaimDispatcher<T> queue, QueueOptions<T> options, Flow.Subscriber<? super Delivery<T>> subscriber) {
        DeliveryStream<T> stream = new DeliveryStream<>(queue, options, subscriber);
        stream.serial.execute(() -> stream.tell(() -> subscriber.onSubscribe(stream)));
    }

    @Override
    public void request(long more) {
        serial.execute(() -> {
            if (more <= 0) {
                fail(new IllegalArgumentException("A subscriber must request at least 1 item, not " + more));
            } else if (!over) {
                wanted = wanted + more < 0 ? Long.MAX_VALUE : wanted + more;
                pull();
            }
        });
    }

    @Override
    public void cancel() {
        serial.execute(this::end);
    }

    /** {@return the exception of the subscriber, which cancels the subscription} */
    private Optional<Throwable> tell(Runnable signal) {
        Optional<Throwable> thrown = UserCode.call(Executors.callable(signal))
                .handle((nothing, failure) -> Optional.ofNullable(failure))
                .join();
        thrown.ifPresent(failure -> {
            LOG.error("queue-subscriber-failed path={}", path, failure);
            end();
        });
        return thrown;
    }

    private void fail(Throwable cause) {
        if (!over) {
            end();
            tell(() -> subscriber.onError(cause));
        }
    }

    private void end() {
        over = true;
        List.copyOf(takes).forEach(take -> take.cancel(false));
        takes.clear();
    }

    private void pull() {
        while (!over && takes.size() < Math.min(wanted, WIDEST)) {
            CompletableFuture<List<ClaimDelivery<T>>> take = queue.claimInBackground();
            takes.add(take);
            take.whenComplete((one, failure) ->
                    serial.execute(() -> onClaimed(take, one == null ? null : one.getFirst(), failure)));
        }
    }

    private void onClaimed(
            CompletableFuture<List<ClaimDelivery<T>>> take,
            @Nullable ClaimDelivery<T> delivery,
            @Nullable Throwable failure) {
        takes.remove(take);
        if (delivery == null) {
            fail(Failures.causeOf(failure));
        } else if (over) {
            delivery.returnUnseen();
        } else {
            deliver(delivery);
        }
    }

    private void deliver(ClaimDelivery<T> delivery) {
        LeasedWork work = runner.begin(delivery);
        Optional<Throwable> thrown = tell(() -> work.tryRun(() -> {
            if (queue.handOut().isGranted() && delivery.receive()) {
                wanted--;
                subscriber.onNext(delivery);
            }
        }));
        delivery.returnIfUnseen(); // it may have been lost while the subscriber was busy
        thrown.map(exception -> delivery.failed(exception, Duration.ZERO))
                .orElseGet(delivery::settlement)
                .whenComplete((nothing, failure) -> work.close());
        pull();
    }
}
