package io.pinfold.groups;

/** Another member of the group has the same id. */
public final class DuplicateMemberException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    /** The id. */
    private final String id;

    DuplicateMemberException(String id, String path) {
        super("Another member has the id " + id + ": " + path
                + " exists. If it belongs to a process that was killed, join with a timeout to wait until its"
                + " session ends");
        this.id = id;
    }

    /** {@return the id} */
    public String id() {
        return id;
    }
}
