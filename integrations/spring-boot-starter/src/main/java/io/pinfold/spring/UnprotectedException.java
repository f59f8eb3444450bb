package io.pinfold.spring;

/** An annotation or a lock would have no effect, or would lose work. */
final class UnprotectedException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private final String situation;
    private final String action;

    /**
     * Creates the exception.
     *
     * @param situation what would happen, in a sentence
     * @param action what to do, in a sentence
     */
    UnprotectedException(String situation, String action) {
        super(situation + ' ' + action);
        this.situation = situation;
        this.action = action;
    }

    String situation() {
        return situation;
    }

    String action() {
        return action;
    }
}
