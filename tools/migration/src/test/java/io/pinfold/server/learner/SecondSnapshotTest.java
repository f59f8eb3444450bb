package io.pinfold.server.learner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.tree.DataTree;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SecondSnapshotTest {
    private final AtomicLong nanos = new AtomicLong();
    private final List<Object> comparisons = new ArrayList<>();

    /** Threads are counted, and do not run. */
    private final LearnerEnvironment environment = (LearnerEnvironment) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {LearnerEnvironment.class}, (self, method, arguments) -> {
                if (method.getName().equals("start")) {
                    comparisons.add(arguments[0]);
                    return new Thread();
                }
                return nanos.get();
            });

    @Test
    void copyThatWasReplacedIsNotReadyBeforeItIsComparedAgain() {
        FollowStatus status = new FollowStatus(1, new ReceivedChanges(nanos::get));
        status.obstacle = "";
        status.identical.increment();
        status.comparison = new FollowStatus.Comparison(5, 1, "");
        assertTrue(status.isReady());

        new SecondSnapshot(environment, null, new DataTree(), status, difference -> {}).restart(9);

        assertFalse(status.isReady());
        assertTrue(status.toJson().contains("\"comparedZxid\":\"\""), status::toJson);
        status.comparison = new FollowStatus.Comparison(5, 1, ""); // which was under way
        assertFalse(status.isReady());
        status.comparison = new FollowStatus.Comparison(10, 1, "");
        assertTrue(status.isReady());
    }

    @Test
    void comparisonAndTakeoverExcludeEachOther() {
        ReceivedChanges received = new ReceivedChanges(nanos::get);
        FollowStatus status = new FollowStatus(1, received);
        DataTree tree = new DataTree();
        SecondSnapshot snapshot = new SecondSnapshot(environment, null, tree, status, difference -> {});
        ZooKeeperFollower.Ensemble ensemble = () -> {
            throw new IOException("nobody asks");
        };
        nanos.set(TimeUnit.DAYS.toNanos(2));

        assertTrue(snapshot.forbid());
        snapshot.beginIfDue(ensemble, 1);
        assertEquals(0, comparisons.size());

        snapshot.allow();
        snapshot.beginIfDue(ensemble, 1);
        assertEquals(1, comparisons.size());
        assertFalse(snapshot.forbid());
    }
}
