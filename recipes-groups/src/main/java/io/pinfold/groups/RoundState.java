package io.pinfold.groups;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The data of a cyclic barrier's znode, such as {@code 12 T}: the current round, and how the previous one ended.
 * Immutable.
 *
 * @param round the number of the current round
 * @param last the result of the previous round; 0 in the first one
 */
record RoundState(long round, char last) {
    static final char TRIPPED = 'T';
    static final char BROKEN = 'B';

    static final RoundState FIRST = new RoundState(0, '\0');

    /** {@return the decoded data} */
    static RoundState of(byte @Nullable [] data) {
        String text = data == null ? "" : new String(data, StandardCharsets.US_ASCII);
        if (!text.matches("\\d{1,18}( [TB])?")) {
            throw new IllegalStateException("its data does not describe a cyclic barrier: \"" + text + '"');
        }
        int space = text.indexOf(' ');
        return space < 0
                ? new RoundState(Long.parseLong(text), '\0')
                : new RoundState(Long.parseLong(text.substring(0, space)), text.charAt(space + 1));
    }

    byte[] bytes() {
        String text = last == 0 ? Long.toString(round) : round + " " + last;
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** {@return the state after the current round has ended} */
    RoundState ended(char outcome) {
        return new RoundState(round + 1, outcome);
    }

    /** {@return whether an earlier round was completed; false if this is no longer known} */
    boolean tripped(long earlier) {
        return earlier == round - 1 && last == TRIPPED;
    }
}
