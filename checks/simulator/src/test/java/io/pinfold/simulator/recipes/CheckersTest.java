package io.pinfold.simulator.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.queue.PutOptions;
import io.pinfold.simulator.recipes.DoubleBarrierChecker.Stay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The checkers of the recipes detect each kind of violation, and accept correct histories. */
class CheckersTest {
    private final List<String> seen = new ArrayList<>();
    private final TreeSet<String> queued = new TreeSet<>();
    private final TreeSet<String> letters = new TreeSet<>();
    private final ViolationListener violations = (promise, what) -> seen.add(promise);

    private void sees(String... promises) {
        assertEquals(List.of(promises), seen);
    }

    // ---- queue -----------------------------------------------------------------------------------------------------

    private QueueChecker ledger(boolean strict) {
        return new QueueChecker(violations, strict, 1000, queued::contains, letters::contains);
    }

    private QueueChecker queueWith(String... items) {
        QueueChecker checker = ledger(true);
        for (String item : items) {
            checker.putBegun(List.of(item), "producer", PutOptions.DEFAULT);
            checker.putEnded(item, Outcome.DONE);
        }
        return checker;
    }

    private static void acknowledge(QueueChecker checker, String item, Outcome outcome) {
        checker.ackBegun(item);
        checker.ackEnded(item, "consumer", outcome);
    }

    @Test
    void orderedDeliveryExactlyOnceIsAccepted() {
        QueueChecker checker = queueWith("one", "two");
        checker.delivered("one", "consumer", 0);
        acknowledge(checker, "one", Outcome.REFUSED);
        checker.delivered("one", "consumer", 0);
        acknowledge(checker, "one", Outcome.DONE);
        checker.delivered("two", "consumer", 0);
        acknowledge(checker, "two", Outcome.UNKNOWN);
        checker.end(item -> false);
        sees();
    }

    @Test
    void secondAcknowledgementIsDetected() {
        QueueChecker checker = queueWith("one");
        acknowledge(checker, "one", Outcome.DONE);
        acknowledge(checker, "one", Outcome.DONE);
        sees(QueueChecker.ONCE);
    }

    @Test
    void deliveryAfterTheAcknowledgementIsDetected() {
        QueueChecker checker = queueWith("one");
        acknowledge(checker, "one", Outcome.DONE);
        checker.delivered("one", "consumer", 0);
        sees(QueueChecker.ONCE);
    }

    @Test
    void itemWithoutAPutIsDetected() {
        queueWith("one").delivered("two", "consumer", 0);
        sees(QueueChecker.ONCE);
    }

    @Test
    void lostItemIsDetected() {
        queueWith("one").end(item -> false);
        sees(QueueChecker.NOTHING_LOST);
    }

    @Test
    void itemThatIsNotDueIsNotLost() {
        queueWith("one").end("one"::equals);
        sees();
    }

    @Test
    void itemThatOvertakesAnotherIsDetected() {
        queueWith("one", "two").delivered("two", "consumer", 0);
        sees(QueueChecker.ORDER);
    }

    @Test
    void itemOfAnEndedSessionMayBeOvertaken() {
        QueueChecker checker = queueWith("one", "two");
        checker.sessionLost();
        checker.delivered("two", "consumer", 0);
        sees();
    }

    @Test
    void itemThatOvertakesAnotherWithItsKeyIsDetectedWithManyConsumers() {
        QueueChecker checker = ledger(false);
        PutOptions options = PutOptions.DEFAULT.withKey("key");
        checker.putBegun(List.of("one"), "producer", options.withDelay(Duration.ofSeconds(1)));
        checker.putEnded("one", Outcome.DONE);
        checker.putBegun(List.of("two"), "producer", options.withPriority(1));
        checker.delivered("two", "consumer", 0);
        sees(QueueChecker.ORDER);
    }

    @Test
    void refusalAfterALostClaimIsAcceptedWhileTheNextAcknowledgementIsUnknown() {
        QueueChecker checker = twoOfAKey();
        checker.delivered("one", "late", 1);
        checker.delivered("one", "consumer", 2);
        checker.ackBegun("one");
        checker.ackBegun("one");
        checker.ackEnded("one", "late", Outcome.REFUSED);
        checker.ackEnded("one", "consumer", Outcome.UNKNOWN);
        checker.delivered("two", "late", 1);
        sees();
    }

    @Test
    void itemThatOvertakesAnUnacknowledgedOneIsDetected() {
        QueueChecker checker = twoOfAKey();
        acknowledge(checker, "one", Outcome.UNKNOWN);
        queued.add("one");
        checker.delivered("two", "consumer", 1);
        sees(QueueChecker.ORDER);
    }

    private QueueChecker twoOfAKey() {
        QueueChecker checker = ledger(false);
        for (String item : List.of("one", "two")) {
            checker.putBegun(List.of(item), "producer", PutOptions.DEFAULT.withKey("key"));
            checker.putEnded(item, Outcome.DONE);
        }
        return checker;
    }

    @Test
    void secondItemWithADedupKeyIsDetected() {
        QueueChecker checker = ledger(false);
        checker.putBegun(List.of("one"), "producer", PutOptions.DEFAULT.withDedupKey("key"));
        checker.putEnded("one", Outcome.DONE);
        checker.putBegun(List.of("two"), "producer", PutOptions.DEFAULT.withDedupKey("key"));
        checker.putEnded("two", Outcome.DONE);
        sees(QueueChecker.DEDUP);
    }

    @Test
    void refusalWithoutADuplicateIsDetected() {
        QueueChecker checker = ledger(false);
        checker.putBegun(List.of("one"), "producer", PutOptions.DEFAULT.withDedupKey("key"));
        checker.putEnded("one", Outcome.DONE);
        acknowledge(checker, "one", Outcome.DONE);
        checker.putBegun(List.of("two"), "producer", PutOptions.DEFAULT.withDedupKey("key"));
        checker.wasDuplicate("two");
        sees(QueueChecker.DEDUP);
    }

    @Test
    void refusalBecauseOfAPossibleDuplicateIsAccepted() {
        QueueChecker checker = ledger(false);
        checker.putBegun(List.of("one"), "producer", PutOptions.DEFAULT.withDedupKey("key"));
        checker.putBegun(List.of("two"), "producer", PutOptions.DEFAULT.withDedupKey("key"));
        checker.wasDuplicate("two");
        sees();
        checker.delivered("two", "consumer", 1);
        sees(QueueChecker.ONCE);
    }

    @Test
    void missingItemOfATransactionIsDetected() {
        QueueChecker checker = ledger(false);
        checker.putBegun(List.of("one", "two"), "producer", PutOptions.DEFAULT);
        checker.delivered("two", "consumer", 1);
        acknowledge(checker, "two", Outcome.DONE);
        checker.end(item -> false);
        sees(QueueChecker.NOTHING_LOST);
    }

    @Test
    void deadLetterWithoutARejectionIsDetected() {
        QueueChecker checker = queueWith("one", "two");
        checker.rejecting("one");
        checker.found("one", "undertaker");
        sees();
        checker.found("two", "undertaker");
        sees(QueueChecker.DEAD_LETTERS);
    }

    @Test
    void deadLetterMayBeOvertakenAndAcknowledgedOnce() {
        QueueChecker checker = queueWith("one", "two");
        checker.delivered("one", "consumer", 1);
        checker.rejecting("one");
        letters.add("one");
        checker.delivered("two", "consumer", 1);
        checker.found("one", "undertaker");
        letters.clear();
        checker.delivered("one", "consumer", 1);
        sees();
        acknowledge(checker, "one", Outcome.DONE);
        checker.found("one", "undertaker");
        sees(QueueChecker.ONCE);
    }

    @Test
    void wrongDeliveryCountsAreDetected() {
        QueueChecker checker = queueWith("one");
        checker.delivered("one", "consumer", 1000);
        checker.delivered("one", "consumer", 1000);
        sees(QueueChecker.ONCE);
        checker.delivered("one", "consumer", 1001);
        sees(QueueChecker.ONCE, QueueChecker.DEAD_LETTERS);
    }

    @Test
    void itemTakenWithoutAClaimMayBeHeldByAnotherConsumer() {
        QueueChecker checker = queueWith("one");
        checker.ackBegun("one");
        checker.removedDespiteClaim("one", "stranger", Outcome.DONE);
        checker.delivered("one", "consumer", 0);
        sees();
        acknowledge(checker, "one", Outcome.DONE);
        sees(QueueChecker.ONCE);
    }

    // ---- counter ---------------------------------------------------------------------------------------------------

    @Test
    void countOfReportedAndSomeUnknownAdditionsIsAccepted() {
        CounterChecker checker = new CounterChecker(violations, 10);
        checker.done(checker.begun(2), 12);
        checker.unknown(checker.begun(5));
        checker.unknown(checker.begun(3));
        checker.refused(checker.begun(1));
        checker.begun(2);
        checker.end(10 + 2 + 3);
        checker.end(10 + 2 + 5 + 3 + 2);
        sees();
    }

    @Test
    void additionThatHappenedTwiceIsDetected() {
        CounterChecker checker = new CounterChecker(violations, 0);
        checker.done(checker.begun(2), 2);
        checker.end(4);
        sees(CounterChecker.PROMISE);
    }

    @Test
    void lostAdditionIsDetected() {
        CounterChecker checker = new CounterChecker(violations, 0);
        checker.done(checker.begun(2), 2);
        checker.unknown(checker.begun(1));
        checker.end(1);
        sees(CounterChecker.PROMISE);
    }

    @Test
    void unknownAdditionThatHappenedTwiceIsDetected() {
        CounterChecker checker = new CounterChecker(violations, 0);
        checker.unknown(checker.begun(2));
        checker.end(4);
        sees(CounterChecker.PROMISE);
    }

    @Test
    void twoAdditionsWithTheSameResultAreDetected() {
        CounterChecker checker = new CounterChecker(violations, 0);
        int one = checker.begun(1);
        int two = checker.begun(1);
        checker.done(one, 1);
        checker.done(two, 1);
        sees(CounterChecker.PROMISE);
    }

    @Test
    void additionThatIgnoresAnEarlierOneIsDetected() {
        CounterChecker checker = new CounterChecker(violations, 0);
        checker.done(checker.begun(3), 3);
        checker.done(checker.begun(1), 2);
        sees(CounterChecker.PROMISE);
    }

    // ---- config ----------------------------------------------------------------------------------------------------

    private static SortedMap<String, Long> at(String key, long zxid) {
        SortedMap<String, Long> keys = new TreeMap<>();
        keys.put(key, zxid);
        return keys;
    }

    @Test
    void changeWithAllDifferentKeysIsAccepted() {
        ConfigChecker configChecker = new ConfigChecker(violations, "viewer");
        configChecker.told(at("a", 1), new TreeSet<>(List.of("a")));
        configChecker.told(at("b", 2), new TreeSet<>(List.of("a", "b")));
        sees();
    }

    @Test
    void unreportedRecreationOfAKeyIsDetected() {
        ConfigChecker configChecker = new ConfigChecker(violations, "viewer");
        configChecker.told(at("a", 1), new TreeSet<>(List.of("a")));
        configChecker.told(at("a", 2), new TreeSet<>());
        sees(ConfigChecker.PROMISE);
    }

    @Test
    void unreportedRemovalOfAKeyIsDetected() {
        ConfigChecker configChecker = new ConfigChecker(violations, "viewer");
        configChecker.told(at("a", 1), new TreeSet<>(List.of("a")));
        configChecker.told(new TreeMap<>(), new TreeSet<>());
        sees(ConfigChecker.PROMISE);
    }

    @Test
    void cacheThatReturnsOlderDataIsDetected() {
        CacheChecker cacheChecker = new CacheChecker(violations, "viewer");
        cacheChecker.answered("a", cacheChecker.asked("a", 0), 5);
        cacheChecker.answered("a", cacheChecker.asked("a", 0), 5);
        sees();
        cacheChecker.answered("a", cacheChecker.asked("a", 0), 4);
        sees(CacheChecker.PROMISE);
    }

    @Test
    void cacheThatReturnsOutdatedDataIsDetected() {
        CacheChecker cacheChecker = new CacheChecker(violations, "viewer");
        cacheChecker.answered("a", cacheChecker.asked("a", 5), 6);
        sees();
        cacheChecker.answered("a", cacheChecker.asked("a", 7), 6);
        sees(CacheChecker.PROMISE);
    }

    // ---- barriers --------------------------------------------------------------------------------------------------

    private CyclicBarrierChecker rounds(String... waiting) {
        CyclicBarrierChecker checker = new CyclicBarrierChecker(violations, 2, 100);
        for (String who : waiting) {
            checker.arriving(who);
        }
        return checker;
    }

    @Test
    void completeRoundIsAccepted() {
        CyclicBarrierChecker checker = rounds("a", "b");
        checker.passed("a", 0, 1);
        checker.broke("b", 0, false, 1);
        sees();
    }

    @Test
    void roundWithTooFewMembersIsDetected() {
        CyclicBarrierChecker checker = rounds("a", "b");
        checker.departed("b", 0);
        checker.passed("a", 0, 200);
        sees(CyclicBarrierChecker.TOGETHER);
    }

    @Test
    void roundWithTooManyMembersIsDetected() {
        CyclicBarrierChecker checker = rounds("a", "b", "c");
        checker.passed("a", 0, 1);
        checker.passed("b", 0, 1);
        checker.passed("c", 0, 1);
        sees(CyclicBarrierChecker.TOGETHER);
    }

    @Test
    void roundThatIsPassedTwiceIsDetected() {
        CyclicBarrierChecker checker = rounds("a", "b");
        checker.passed("a", 1, 1);
        checker.passed("a", 1, 1);
        sees(CyclicBarrierChecker.TOGETHER);
    }

    @Test
    void roundThatIsBrokenForOnlyOneMemberIsDetected() {
        CyclicBarrierChecker checker = rounds("a", "b");
        checker.broke("b", 0, true, 1);
        checker.passed("a", 0, 1);
        sees(CyclicBarrierChecker.FOR_ALL);
    }

    @Test
    void tooEarlyEntryToADoubleBarrierIsDetected() {
        DoubleBarrierChecker checker = new DoubleBarrierChecker(violations, 2);
        checker.entered(checker.coming("a", () -> true));
        sees(DoubleBarrierChecker.ENTER);
    }

    @Test
    void tooEarlyExitFromADoubleBarrierIsDetected() {
        DoubleBarrierChecker checker = new DoubleBarrierChecker(violations, 2);
        boolean[] lives = {false};
        Stay one = checker.coming("a", () -> true);
        Stay other = checker.coming("b", () -> lives[0]);
        checker.entered(one);
        checker.entered(other);
        checker.leaving(one);
        checker.left(one);
        sees();
        lives[0] = true;
        checker.left(one);
        sees(DoubleBarrierChecker.LEAVE);
        checker.leaving(other);
        checker.left(other);
        sees(DoubleBarrierChecker.LEAVE);
    }

    @Test
    void lateMemberOfADoubleBarrierIsAwaitedByThoseThatLeaveAfterwards() {
        DoubleBarrierChecker checker = new DoubleBarrierChecker(violations, 2);
        Stay one = checker.coming("a", () -> true);
        Stay other = checker.coming("b", () -> true);
        Stay late = checker.coming("c", () -> true);
        checker.entered(one);
        checker.entered(other);
        checker.leaving(one);
        checker.late(late);
        checker.entered(late);
        checker.leaving(other);
        checker.left(one);
        sees();
        checker.left(other);
        sees(DoubleBarrierChecker.LEAVE);
    }

    @Test
    void latchThatOpensTooEarlyIsDetected() {
        LatchChecker checker = new LatchChecker(violations, 2);
        checker.counting("one");
        checker.counting("one");
        checker.opened("a");
        sees(LatchChecker.PROMISE);
    }

    @Test
    void nameThatIsCountedFirstTwiceIsDetected() {
        LatchChecker checker = new LatchChecker(violations, 2);
        checker.countedFirst("one");
        checker.countedFirst("one");
        sees(LatchChecker.PROMISE);
    }
}
