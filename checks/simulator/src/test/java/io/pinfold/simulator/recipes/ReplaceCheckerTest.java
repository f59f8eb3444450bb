package io.pinfold.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.queue.CancelResult;
import io.pinfold.testing.sim.SimContext;
import io.pinfold.testing.sim.oracle.CommittedZnode;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Histories in which a cancellation returns {@code GONE}. */
class ReplaceCheckerTest {
    private final Map<String, CommittedZnode> znodes = new HashMap<>();
    private final List<Runnable> commitListeners = new ArrayList<>();
    private final List<Object> violations = new ArrayList<>();
    private final ReplaceChecker checker = new ReplaceChecker(
            (SimContext) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {SimContext.class},
                    (proxy, method, args) -> answer(method, args)),
            "/queue");

    @Test
    void callThatRemovedTheItemMustNotDenyIt() {
        replace();
        var call = checker.cancelBegun("key");
        commit();
        checker.cancelReturned(call, CancelResult.GONE);
        assertEquals(List.of("#1-key was cancelled although every call denies that"), violations);
    }

    @Test
    void onlyOneOfTwoRacingCallsMayDenyIt() {
        replace();
        var first = checker.cancelBegun("key");
        var second = checker.cancelBegun("key");
        commit();
        checker.cancelReturned(first, CancelResult.GONE);
        assertEquals(List.of(), violations);
        checker.cancelReturned(second, CancelResult.GONE);
        assertEquals(1, violations.size());
    }

    @Test
    void loserOfARaceMayReturnLast() {
        replace();
        var winner = checker.cancelBegun("key");
        var loser = checker.cancelBegun("key");
        commit();
        checker.cancelReturned(winner, CancelResult.CANCELLED);
        replace();
        checker.cancelReturned(loser, CancelResult.GONE);
        assertEquals(List.of(), violations);
    }

    @Test
    void keyWhoseItemWasReplacedDuringTheCallIsNotGone() {
        replace();
        var call = checker.cancelBegun("key");
        replace();
        checker.cancelReturned(call, CancelResult.GONE);
        assertEquals(List.of("#4-key is left after a cancellation that returned GONE"), violations);
    }

    @Test
    void callMayMissAFirstItemThatIsPutMeanwhile() {
        var call = checker.cancelBegun("key");
        replace();
        checker.cancelReturned(call, CancelResult.GONE);
        assertEquals(List.of(), violations);
    }

    private void replace() {
        String payload = checker.putBegun("key", true).payload;
        String name = "0.0.0." + payload;
        store("/queue/items/bucket/" + name, payload);
        commit(name);
    }

    /** Commits a state with exactly these items. */
    private void commit(String... items) {
        store("/queue/items", "", "bucket");
        store("/queue/items/bucket", "", items);
        commitListeners.forEach(Runnable::run);
    }

    private void store(String path, String data, String... children) {
        znodes.put(path, new CommittedZnode(data, 0, 0, 0, 0, new TreeSet<>(List.of(children))));
    }

    private @Nullable Object answer(Method method, Object[] args) {
        return switch (method.getName()) {
            case "committed" -> znodes.get((String) args[0]);
            case "onCommit" -> commitListeners.add((Runnable) args[0]);
            case "violated" -> violations.add(args[1]);
            default -> throw new AssertionError(method);
        };
    }
}
