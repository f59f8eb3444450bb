package io.pinfold.runner.closing;

import io.pinfold.runner.closing.History.Kind;
import io.pinfold.runner.closing.History.Span;
import io.pinfold.runner.closing.Program.Ending;
import io.pinfold.runner.closing.Program.Fault;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Judges a history by the five promises in {@code docs/lifecycle.md}. Without a signal, {@code close()} has a period of
 * 10 s, which covers neither taken items nor later work. All times are in milliseconds.
 */
final class Promises {
    private static final long SECOND_PERIOD = 10_000;
    private static final long STOPPING = 17_000;
    /** How long a decision of the client takes to reach the application, including a write that is under way. */
    private static final long UNDER_WAY = 100;
    /** How long the end of an idle client takes. */
    private static final long EXIT = 1_000;
    /** After a fault, the client waits for its lease's time to run out, and for an answer to its last request. */
    private static final long EXIT_AFTER_FAULT = 7_000;

    private final Program program;
    private final History history;
    private final List<Span> spans;
    private final boolean hasSignal;
    private final boolean hasFault;
    private final long deadline;

    Promises(Program program, History history) {
        this.program = program;
        this.history = history;
        this.spans =
                history.spans.stream().filter(span -> span.start < history.halt).toList();
        this.hasSignal = program.ending() != Ending.CLOSE;
        this.hasFault = program.fault() != Fault.NONE;
        this.deadline = history.signal + (hasSignal ? program.grace().toMillis() : SECOND_PERIOD);
    }

    /** {@return a description of each violation} */
    List<String> broken() {
        return Stream.of(emptyMeansEmpty(), nothingStarts(), workHasItsPeriod(), exitIsPrompt())
                .flatMap(Function.identity())
                .toList();
    }

    /** After a fault, the claims of one batch may belong to a session that the consumer has lost. */
    private Stream<String> emptyMeansEmpty() {
        int unavailable = hasFault ? Application.BATCH : 0;
        return history.emptyTakes.stream()
                .filter(take -> take.end() < history.halt && take.untouched() > unavailable)
                .limit(1)
                .map(take -> "1: the queue had items: " + take);
    }

    private Stream<String> nothingStarts() {
        return spans.stream()
                .filter(span -> span.kind != Kind.LOCKED_WORK && span.kind != Kind.OTHER_LEASE)
                .filter(span -> span.start > history.signal + UNDER_WAY)
                // The record of a job that was admitted in time can take until the end of a fault.
                .filter(span -> !(hasFault && span.kind == Kind.AT_MOST_ONCE_JOB && span.requested <= history.signal))
                .map(span -> "2: started after the signal: " + span);
    }

    private Stream<String> workHasItsPeriod() {
        spans.stream()
                .filter(span -> span.end > history.halt)
                .forEach(span -> span.cutOff(history.halt, "of the exit"));
        return spans.stream()
                .filter(span -> span.cutOff <= history.halt && span.cutOff < span.lostToFault)
                .filter(span -> span.cutOff < protectedUntil(span) - UNDER_WAY)
                .map(span -> (span.start <= history.signal ? "3" : "4") + ": had time until " + protectedUntil(span)
                        + ": " + span);
    }

    private long protectedUntil(Span span) {
        boolean isLate = span.start > history.signal + UNDER_WAY;
        return switch (span.kind) {
            case LOCKED_WORK, AT_MOST_ONCE_JOB, HANDLER ->
                isLate && hasSignal ? deadline + Math.min(program.grace().toMillis(), SECOND_PERIOD) : deadline;
            case TAKEN_ITEM -> hasSignal ? deadline : 0;
            // A lease can be granted just when the client has found that none is left.
            case TERM, OTHER_LEASE -> span.cutOff - span.start <= UNDER_WAY ? 0 : Math.min(deadline, history.hook);
        };
    }

    private Stream<String> exitIsPrompt() {
        if (history.halt > deadline + STOPPING + UNDER_WAY) {
            return Stream.of("5: the exit at " + history.halt + " exceeds the limit");
        }
        long idleSince = history.signal;
        long allowance = hasFault ? EXIT_AFTER_FAULT : EXIT;
        for (Span span : spans.stream()
                .sorted(Comparator.comparingLong(each -> each.start))
                .toList()) {
            if (span.start > idleSince + allowance) {
                break;
            }
            idleSince = Math.max(idleSince, Math.min(awaitedUntil(span), history.halt));
        }
        return history.halt > idleSince + allowance
                ? Stream.of("5: the exit at " + history.halt + " comes long after the last work at " + idleSince)
                : Stream.empty();
    }

    /** {@code close()} waits for no lease that the application holds, except for an item after a signal. */
    private long awaitedUntil(Span span) {
        return switch (span.kind) {
            case LOCKED_WORK, AT_MOST_ONCE_JOB, HANDLER -> span.end;
            case TAKEN_ITEM -> hasSignal ? span.end : 0;
            case TERM, OTHER_LEASE -> Math.min(span.end, history.hook);
        };
    }
}
