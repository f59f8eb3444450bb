package io.pinfold.locks.format;

/**
 * The failure of a job that is a command of the operating system. Its message cannot contain a secret, so a {@link StoredFailure} has that
 * message in place of a class name.
 */
public final class CommandFailure extends Exception {
    /** The start of the message. A class name has no spaces, so it cannot begin like this. */
    public static final String PREFIX = "exit code ";

    private static final long serialVersionUID = 1;

    private final int exitCode;

    /**
     * Creates the failure.
     *
     * @param exitCode the exit code of the command
     */
    public CommandFailure(int exitCode) {
        super(PREFIX + exitCode);
        this.exitCode = exitCode;
    }

    /** {@return the exit code of the command} */
    public int exitCode() {
        return exitCode;
    }
}
