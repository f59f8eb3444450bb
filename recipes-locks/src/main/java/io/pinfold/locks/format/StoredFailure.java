package io.pinfold.locks.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data of the child {@value #NAME} of a job. Immutable.
 *
 * <p>The data is UTF-8 text. Its first line names the format and its number, and each component follows on a line of its own.
 * The owner is last, because it may contain line breaks. The exception's message is left out, because it could contain a secret.
 *
 * @param fencingToken the token of the run that failed
 * @param slot the number of its period
 * @param slotBegin the start of that period
 * @param time when the run failed, by its owner's clock. Unlike the znode's own time, it survives a restore
 * @param count the number of runs that have failed since the last success
 * @param exceptionClass the name of the exception's class, or the message of a {@link CommandFailure}
 * @param owner the name of the process
 */
public record StoredFailure(
        long fencingToken,
        long slot,
        Instant slotBegin,
        Instant time,
        long count,
        String exceptionClass,
        String owner) {
    /** The name of the znode. */
    public static final String NAME = "failure";

    private static final String FORMAT = "job-failure 1";
    private static final int LINES = 8;

    /** {@return the data of the znode} */
    public byte[] toBytes() {
        return String.join(
                        "\n",
                        FORMAT,
                        Long.toString(fencingToken),
                        Long.toString(slot),
                        slotBegin.toString(),
                        time.toString(),
                        Long.toString(count),
                        exceptionClass,
                        owner)
                .getBytes(UTF_8);
    }

    /**
     * {@return the failure in a znode; empty if its data has another format}
     *
     * @param data the data of the znode
     */
    public static Optional<StoredFailure> parse(byte @Nullable [] data) {
        String[] lines = (data == null ? "" : new String(data, UTF_8)).split("\n", LINES);
        if (lines.length < LINES || !lines[0].equals(FORMAT)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new StoredFailure(
                    Long.parseLong(lines[1]),
                    Long.parseLong(lines[2]),
                    Instant.parse(lines[3]),
                    Instant.parse(lines[4]),
                    Long.parseLong(lines[5]),
                    lines[6],
                    lines[7]));
        } catch (NumberFormatException | DateTimeParseException e) {
            return Optional.empty(); // the data only resembles a failure
        }
    }

    /**
     * {@return whether no later run has been recorded} The znode can outlive a success, because its deletion is not
     * guaranteed. A job that runs at most once has a record with the same token as its failure.
     *
     * @param recordedToken the token in the job's record; 0 without a record
     */
    public boolean isCurrent(long recordedToken) {
        return fencingToken >= recordedToken;
    }
}
