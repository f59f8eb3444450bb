package io.pinfold.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class SharedFutureTest {
    private final VirtualTime time = new VirtualTime();
    private final SharedFuture<String> future = new SharedFuture<>();
    private final List<String> events = new ArrayList<>();

    @Test
    void announcedResultIsKnownWithoutAnotherThread() throws Exception {
        future.announce("lost", time);

        assertTrue(future.isDone());
        assertEquals(Future.State.SUCCESS, future.state());
        assertEquals(
                List.of("lost", "lost", "lost", "lost", "lost"),
                List.of(
                        future.getNow("unknown"),
                        future.resultNow(),
                        future.join(),
                        future.get(),
                        future.get(0, TimeUnit.SECONDS)));
    }

    @Test
    void timedWaitEndsWithoutAResult() {
        assertThrows(TimeoutException.class, () -> future.get(1, TimeUnit.NANOSECONDS));
    }

    @Test
    void actionsOfRecipesRunBeforeTheCallersStagesAndBothGetTheFirstResult() {
        SharedFuture.beforeCallers(future, result -> events.add("action " + result));
        var _ = future.thenAccept(result -> events.add("stage " + result));

        future.announce("first", time);
        future.announce("second", time);
        assertEquals(List.of(), events);
        time.settle();

        assertEquals(List.of("action first", "stage first"), events);
    }

    /** Otherwise, the interrupt would hit the cleanup of a holder that has polled the future. */
    @Test
    void actionsHaveRunWhenACallerFindsTheFutureOrItsFollowerDone() {
        SharedFuture<String> follower = new SharedFuture<>();
        follower.follow(future, time);
        SharedFuture.beforeCallers(future, result -> events.add("action " + result));
        var _ = future.thenAccept(result -> events.add("stage " + result));

        future.announce("lost", time);

        assertTrue(follower.isDone());
        assertEquals(List.of("action lost"), events);
    }

    /** The holder of a set of leases asks the set when one of its leases interrupts it. */
    @Test
    void followerHasTheResultBeforeAnyActionOfItsSource() {
        SharedFuture<String> follower = new SharedFuture<>();
        follower.follow(future, time);
        SharedFuture.beforeCallers(future, _ -> events.add("action " + follower.getNow("unknown")));
        var _ = follower.thenAccept(result -> events.add("stage " + result));

        future.announce("lost", time);
        time.settle();

        assertEquals(List.of("action lost", "stage lost"), events);
    }
}
