package io.pinfold.server.consensus;

/** A property of consensus does not hold. */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1;

    /** What the oracles check. */
    enum Property {
        /** An epoch has at most one leader. */
        ELECTION_SAFETY,
        /** All members commit prefixes of one sequence. */
        ONE_SEQUENCE,
        /** The log of each leader contains what was committed up to its epoch. */
        LEADER_COMPLETENESS,
        /** A majority of the voters has an entry on disk when it is committed. */
        DURABILITY,
        /** A leader that confirms a sync has applied what was committed before the request. */
        READ_AFTER_SYNC,
        /** A leader begins a new epoch when the counter of its zxids reaches the limit. */
        COUNTER_LIMIT,
        /** A step of the safety argument holds; see {@link RuleMonitor}. */
        RULE,
        /** The members change only as the operator intends; see {@link Intent}. */
        INTENDED_MEMBERS,
        /** No member throws, or stops because of a broken invariant. */
        NO_STOP,
        /** A healed majority elects a leader, catches up and commits; a leader without one steps down. */
        LIVENESS
    }

    final Property property;

    Violation(Property property, String detail) {
        super(property + ": " + detail);
        this.property = property;
    }

    Violation(Property property, RuntimeException cause) {
        super(property + ": " + cause, cause);
        this.property = property;
    }
}
