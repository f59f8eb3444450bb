package io.pinfold.console.diagnosis;

/** The recipes that {@link RecipeLayout} recognizes. */
public enum RecipeKind {
    LOCK("lock"),
    READ_WRITE_LOCK("read-write lock"),
    ELECTION("election"),
    SEMAPHORE("semaphore"),
    QUEUE("queue"),
    JOB("job");

    private final String text;

    RecipeKind(String text) {
        this.text = text;
    }

    /** {@return whether its waiters are blocked, unlike the candidates of an election} */
    public boolean isBlocking() {
        return this != ELECTION && this != QUEUE && this != JOB;
    }

    @Override
    public String toString() {
        return text;
    }
}
