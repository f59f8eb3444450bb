package io.pinfold.evidence;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Something that was found out, with its time, or the reason why it is unknown. Whoever takes the value also says what
 * happens if it is unknown. Immutable.
 *
 * @param <T> the value
 */
public final class Finding<T> {
    private final @Nullable T value;
    private final @Nullable Instant time;
    private final String reason;

    private Finding(@Nullable T value, @Nullable Instant time, String reason) {
        this.value = value;
        this.time = time;
        this.reason = reason;
    }

    /**
     * {@return what was found out}
     *
     * @param value the value
     * @param time when it was true
     */
    public static <T> Finding<T> known(T value, Instant time) {
        return new Finding<>(requireNonNull(value, "value"), requireNonNull(time, "time"), "");
    }

    /**
     * {@return a finding without a value}
     *
     * @param reason why it could not be found out, as a part of a sentence for people
     */
    public static <T> Finding<T> unknown(String reason) {
        if (reason.isBlank()) {
            throw new IllegalArgumentException("an unknown finding needs a reason");
        }
        return new Finding<>(null, null, reason);
    }

    /**
     * {@return the result of the function that applies}
     *
     * @param ifKnown gets the value
     * @param ifUnknown gets the reason
     */
    public <R> R either(Function<? super T, ? extends R> ifKnown, Function<String, ? extends R> ifUnknown) {
        return value != null ? ifKnown.apply(value) : ifUnknown.apply(reason);
    }

    @Override
    public String toString() {
        return value != null ? value + " at " + time : "unknown: " + reason;
    }
}
