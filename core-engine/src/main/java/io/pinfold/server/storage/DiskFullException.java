package io.pinfold.server.storage;

import java.io.IOException;

/** The disk or the quota of the user is full. The write can be repeated. Immutable. */
public final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception with the message of the operating system. */
    public DiskFullException(String message) {
        super(message);
    }
}
