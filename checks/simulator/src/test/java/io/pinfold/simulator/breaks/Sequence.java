package io.pinfold.simulator.breaks;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.client.PinfoldClient;
import io.pinfold.simulator.breaks.Use.Step;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Three changes through one object, of which the second is disturbed. A failure must neither undo the first change, nor
 * leave anything in the object that harms the third one. The whole state is compared after the second change and after the
 * third. At the end the object is closed, and its client must hold nothing.
 *
 * @param <T> the type of the object
 */
final class Sequence<T> implements Trial {
    /** Marks a state in which the client rightly holds something that outlasts the object. */
    static final String CLAIMED = " claimed";

    /** Long enough for the background requests of a connected client. */
    private static final Duration SETTLING = Duration.ofMillis(200);

    /** A use of the object. */
    interface Change<T> {
        void of(T recipe) throws Exception;
    }

    /** Describes all that the recipe has stored, as another client sees it, and what the object reports about it. */
    interface State<T> {
        Object of(T recipe, PinfoldClient other) throws Exception;
    }

    /** The states after the second and the third change. */
    private record Outcome(String second, String third) {}

    private final Step<T> opening;
    private final State<T> state;
    private final Map<Outcome, Predicate<Disturbance>> furtherOutcomes = new HashMap<>();
    private List<Change<T>> changes = List.of();
    private @Nullable Outcome applied;
    private @Nullable Outcome notApplied;
    private Predicate<Disturbance> excluded = disturbance -> false;
    private @Nullable Class<? extends RuntimeException> ownFailure;

    private @Nullable PinfoldClient client;
    private @Nullable PinfoldClient observer;
    private @Nullable Disturbance disturbance;
    private @Nullable T recipe;

    Sequence(Step<T> opening, State<T> state) {
        this.opening = opening;
        this.state = state;
    }

    Sequence<T> changes(Change<T> first, Change<T> second, Change<T> third) {
        changes = List.of(first, second, third);
        return this;
    }

    /** Sets the states after the second and the third change, if the second one has taken effect. */
    Sequence<T> applied(String second, String third) {
        applied = new Outcome(second, third);
        return this;
    }

    /** Sets the states after the second and the third change, if the second one has had no effect. */
    Sequence<T> notApplied(String second, String third) {
        notApplied = new Outcome(second, third);
        return this;
    }

    /** Permits other states, which the Javadoc of the change describes for some disturbances, whatever the caller is told. */
    Sequence<T> orAfter(Predicate<Disturbance> disturbances, String second, String third) {
        furtherOutcomes.put(new Outcome(second, third), disturbances);
        return this;
    }

    /** Leaves out the disturbances that this object does not outlast. */
    Sequence<T> except(Predicate<Disturbance> disturbances) {
        excluded = disturbances;
        return this;
    }

    /** Permits an exception that is not a {@link io.pinfold.PinfoldException}. */
    Sequence<T> failingWith(Class<? extends RuntimeException> type) {
        ownFailure = type;
        return this;
    }

    /** {@return the client that is not disturbed} */
    PinfoldClient other() {
        return requireNonNull(observer);
    }

    @Override
    public void prepare(PinfoldClient other) {
        observer = other;
    }

    @Override
    public boolean appliesTo(Disturbance candidate) {
        return !candidate.isFinal() && candidate != Disturbance.FUTURE_CANCELLED && !excluded.test(candidate);
    }

    @Override
    public boolean isExhaustive(Disturbance candidate) {
        return true;
    }

    @Override
    public boolean mayFailWith(Throwable failure) {
        return Trial.super.mayFailWith(failure) || ownFailure != null && ownFailure.isInstance(failure);
    }

    @Override
    public void begin(PinfoldClient caller, Disturbance coming) throws Exception {
        client = caller;
        disturbance = coming;
        recipe = opening.by(caller);
        changes.get(0).of(requireNonNull(recipe));
        Trials.sleep(SETTLING);
    }

    @Override
    public @Nullable Object call(PinfoldClient caller) throws Exception {
        changes.get(1).of(requireNonNull(recipe));
        return null;
    }

    @Override
    public void judge(Told told, PinfoldClient other) throws Exception {
        T used = requireNonNull(recipe);
        PinfoldClient caller = requireNonNull(client);
        Callable<String> now = () -> state.of(used, other).toString();
        Map<String, String> permitted = permittedStates(told);
        caller.awaitConnected(Trials.LONG);

        String second = settled(now, permitted::containsKey);
        assertTrue(
                permitted.containsKey(second),
                () -> "The state is <" + second + ">, and not one of " + permitted.keySet() + "; told " + told);

        changes.get(2).of(used);
        String third = permitted.get(second);
        assertEquals(third, settled(now, third::equals), () -> "The state after the next change; told " + told);

        if (used instanceof AutoCloseable closeable) {
            closeable.close();
        }
        if (!third.contains(CLAIMED)) {
            assertEquals(List.of(), settled(() -> Znodes.heldBy(caller, other), List::isEmpty), "These are still held");
        }
        long start = other.runtime().nanoTime();
        caller.close();
        assertTrue(
                other.runtime().nanoTime() - start < SETTLING.toNanos(),
                "The closing client waits for work that has ended");
    }

    /** {@return the state after the third change, for each state that is permitted after the second one} */
    private Map<String, String> permittedStates(Told told) {
        Map<Outcome, Predicate<Disturbance>> outcomes = new HashMap<>(furtherOutcomes);
        outcomes.merge(requireNonNull(applied), any -> told.mayHaveHappened(), Predicate::or);
        outcomes.merge(requireNonNull(notApplied), any -> !told.isDone(), Predicate::or);
        Map<String, String> permitted = new HashMap<>();
        outcomes.forEach((outcome, isPermitted) -> {
            if (isPermitted.test(requireNonNull(disturbance))) {
                permitted.put(outcome.second(), outcome.third());
            }
        });
        return permitted;
    }

    /** {@return the first expected value, or the last one} Work in the background may be waiting for its next attempt. */
    private static <V> V settled(Callable<V> read, Predicate<V> isExpected) throws Exception {
        for (Duration pause = SETTLING; ; pause = pause.multipliedBy(2)) {
            Trials.sleep(pause);
            V value = read.call();
            if (isExpected.test(value) || pause.compareTo(Duration.ofSeconds(20)) > 0) {
                return value;
            }
        }
    }
}
