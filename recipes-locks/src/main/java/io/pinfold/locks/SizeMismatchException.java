package io.pinfold.locks;

/** The configured size of a semaphore that was never resized differs from the stored one. No permit was acquired. */
public final class SizeMismatchException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** The stored size. */
    private final int stored;
    /** The configured size. */
    private final int declared;

    SizeMismatchException(String path, int stored, int declared) {
        super("The semaphore " + path + " has " + stored + " permits, but this process is configured with " + declared);
        this.stored = stored;
        this.declared = declared;
    }

    /** {@return the stored number of permits} */
    public int stored() {
        return stored;
    }

    /** {@return the number of permits that this process is configured with} */
    public int declared() {
        return declared;
    }
}
