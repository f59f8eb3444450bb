package io.pinfold.client;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/**
 * One subscriber and the events that wait for its requests. Each subscription has its own callback executor, which also
 * calls the subscriber, so a slow subscriber delays no other.
 *
 * <p>Confined to its callback executor, except {@link #offer}, {@link #complete} and {@link #fail}, which any thread
 * may call.
 */
final class BufferedSubscription<T> implements Flow.Subscription {
    /** The longest queue of waiting events; a longer one is thinned. */
    static final int LONGEST_QUEUE = 256;

    private final CallbackExecutor callbacks;
    private final Flow.Subscriber<? super T> subscriber;
    private final Consumer<Queue<T>> thinning;
    private final Queue<T> queue = new ArrayDeque<>();
    private Runnable source = () -> {};
    private long wanted;
    /** No more events follow; the waiting ones are still delivered. */
    private boolean complete;

    private boolean ended;

    /**
     * Creates a subscription.
     *
     * @param callbacks its own callback executor
     * @param subscriber the subscriber
     * @param thinning shortens a queue that is too long
     */
    BufferedSubscription(
            CallbackExecutor callbacks, Flow.Subscriber<? super T> subscriber, Consumer<Queue<T>> thinning) {
        this.callbacks = callbacks;
        this.subscriber = subscriber;
        this.thinning = thinning;
    }

    /** Passes the subscription to the subscriber, then opens the source. */
    void begin(Runnable opening) {
        callbacks.execute(() -> {
            callSubscriber(() -> subscriber.onSubscribe(this));
            if (!ended) {
                opening.run();
            }
        });
    }

    /** Sets the source to close when the subscriber cancels; on the callback executor. */
    void closes(Runnable newSource) {
        if (ended) {
            newSource.run();
        } else {
            source = newSource;
        }
    }

    void offer(T item) {
        callbacks.execute(() -> {
            if (ended || complete) {
                return;
            }
            if (queue.size() >= LONGEST_QUEUE) {
                thinning.accept(queue);
            }
            queue.add(item);
            deliver();
        });
    }

    void complete() {
        callbacks.execute(() -> {
            complete = true;
            deliver();
        });
    }

    void fail(Throwable why) {
        callbacks.execute(() -> {
            if (!ended) {
                end();
                callSubscriber(() -> subscriber.onError(why));
            }
        });
    }

    @Override
    public void request(long more) {
        callbacks.execute(() -> {
            if (ended) {
                return;
            }
            if (more <= 0) {
                fail(new IllegalArgumentException("Expected a positive number of events, got " + more));
                return;
            }
            wanted = wanted + more < 0 ? Long.MAX_VALUE : wanted + more;
            deliver();
        });
    }

    @Override
    public void cancel() {
        callbacks.execute(this::end);
    }

    private void deliver() {
        while (!ended && wanted > 0 && !queue.isEmpty()) {
            wanted--;
            T item = queue.remove();
            callSubscriber(() -> subscriber.onNext(item));
        }
        if (!ended && complete && queue.isEmpty()) {
            end();
            callSubscriber(subscriber::onComplete);
        }
    }

    private void end() {
        if (!ended) {
            ended = true;
            queue.clear();
            source.run();
        }
    }

    /** A subscriber that throws is not called again. */
    private void callSubscriber(Runnable callback) {
        boolean[] returned = new boolean[1];
        UserCode.run(() -> {
            callback.run();
            returned[0] = true;
        });
        if (!returned[0]) {
            end();
        }
    }
}
