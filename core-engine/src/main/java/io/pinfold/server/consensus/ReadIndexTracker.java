package io.pinfold.server.consensus;

import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Confirms that this member still leads. All requests of a turn share one round of messages. When a quorum has answered it, this
 * member was still the leader after the requests arrived. Confined to its {@link LeaderState}.
 */
final class ReadIndexTracker {
    private record Question(long round, long token) {}

    private final ReplicaEffects effects;
    private final LongSupplier answeredRound;
    private final ArrayDeque<Question> questions = new ArrayDeque<>();
    private long round;
    private long nextRound;

    /** @param answeredRound the highest round that a quorum has answered */
    ReadIndexTracker(ReplicaEffects effects, LongSupplier answeredRound) {
        this.effects = effects;
        this.answeredRound = answeredRound;
    }

    void ask(long token) {
        questions.add(new Question(nextRound(), token));
    }

    /** {@return a round that begins at the end of this turn} Whoever answers it was alive after this call. */
    long nextRound() {
        nextRound = round + 1;
        return nextRound;
    }

    /** {@return how many requests wait} */
    int size() {
        return questions.size();
    }

    /** Begins the round for the requests of this turn. */
    void open() {
        round = nextRound;
    }

    /** {@return the round for the messages of this turn} */
    long current() {
        return round;
    }

    /** Confirms the requests whose rounds a quorum has answered. */
    void confirm() {
        while (!questions.isEmpty()
                && questions.peekFirst().round <= round
                && isAnswered(questions.peekFirst().round)) {
            effects.readIndexConfirmed(questions.pollFirst().token);
        }
    }

    private boolean isAnswered(long asked) {
        return answeredRound.getAsLong() >= asked;
    }

    /** The leadership ended. */
    void lose() {
        while (!questions.isEmpty()) {
            effects.readIndexLost(questions.pollFirst().token);
        }
    }
}
