package io.pinfold.server.consensus;

/**
 * What one member found when it probed the peer addresses of another. Immutable.
 *
 * @param problem the new address and why it does not work, for operators; empty if it works
 */
public record ProbeResult(Outcome outcome, String problem) {
    /** The result for a new address that works. */
    public static final ProbeResult SUCCESS = new ProbeResult(Outcome.NEW_WORKS, "");

    /** Which address works: the new one in the configuration file, or the stored one. Peers exchange the ordinals. */
    public enum Outcome {
        NEW_WORKS,
        ONLY_OLD_WORKS,
        NEITHER_WORKS
    }
}
