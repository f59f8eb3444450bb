package io.pinfold.queue;

import io.pinfold.PinfoldException;
import io.pinfold.framework.PendingAcquire;
import io.pinfold.queue.Waiters.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes several items for one caller. Confined to the caller's thread. */
final class BatchTake<T> {
    /** The number of concurrent claim attempts. */
    private static final int WIDTH = 64;

    private final ClaimDispatcher<T> dispatcher;
    private final OwnMarkers markers;
    private final int most;
    private final List<ClaimDelivery<T>> taken = new ArrayList<>();

    BatchTake(ClaimDispatcher<T> dispatcher, OwnMarkers markers, int most) {
        if (most < 1) {
            throw new IllegalArgumentException("take needs a limit of at least 1 item, not " + most);
        }
        this.dispatcher = dispatcher;
        this.markers = markers;
        this.most = most;
    }

    /** {@return the first item within the timeout, and the others that are available then} */
    List<Delivery<T>> within(Duration timeout) throws InterruptedException {
        dispatcher.begin(Kind.BOUNDED_CALLER).await(timeout).ifPresent(taken::addAll);
        int wanted = taken.size();
        while (taken.size() == wanted && wanted > 0 && wanted < most && dispatcher.isConnected()) {
            int width = Math.min(Math.min(WIDTH, most - wanted), markers.room());
            if (width == 0) {
                break;
            }
            wanted += width;
            takeAvailable(width);
        }
        return taken.stream().map(ClaimDelivery::received).toList();
    }

    private void takeAvailable(int width) throws InterruptedException {
        List<PendingAcquire<List<ClaimDelivery<T>>>> turns = Stream.generate(() -> dispatcher.begin(Kind.REST_OF_BATCH))
                .limit(width)
                .toList();
        try {
            for (PendingAcquire<List<ClaimDelivery<T>>> turn : turns) {
                ifAvailable(turn).ifPresent(taken::addAll);
            }
        } catch (InterruptedException e) {
            turns.forEach(PendingAcquire::abandon);
            taken.forEach(ClaimDelivery::returnUnseen);
            throw e;
        }
    }

    private Optional<List<ClaimDelivery<T>>> ifAvailable(PendingAcquire<List<ClaimDelivery<T>>> turn)
            throws InterruptedException {
        try {
            return turn.await(Duration.ZERO);
        } catch (PinfoldException e) {
            return Optional.empty(); // the next take reports it
        }
    }
}
