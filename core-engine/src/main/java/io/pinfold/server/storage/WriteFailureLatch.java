package io.pinfold.server.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Refuses all writes after the first failed one. The operating system drops data that it could not write, so a repeated fsync
 * would succeed without making them durable. Thread-safe: one atomic.
 */
final class WriteFailureLatch {
    private final AtomicReference<StorageException> first = new AtomicReference<>();
    private final String location;

    WriteFailureLatch(String location) {
        this.location = location;
    }

    /** Fails once anything has failed. */
    void check() throws StorageException {
        StorageException failure = first.get();
        if (failure != null) {
            throw new StorageException("storage is disabled since " + failure.getMessage(), failure);
        }
    }

    /** Runs a write. After a failure this storage accepts no further ones. */
    void guard(String action, Action body) throws StorageException {
        check();
        boolean done = false;
        try {
            body.run();
            done = true;
        } catch (IOException e) {
            StorageException failure = describe(action + " in " + location, e);
            first.compareAndSet(null, failure);
            throw failure;
        } finally {
            if (!done) { // an unexpected exception: the state of the file is unknown
                first.compareAndSet(
                        null, new StorageException("could not " + action + " in " + location + ": an internal error"));
            }
        }
    }

    /** Runs an action whose failure does not affect the log. */
    static void describing(String action, Action body) throws StorageException {
        try {
            body.run();
        } catch (IOException e) {
            throw describe(action, e);
        }
    }

    static StorageException describe(String action, IOException e) {
        if (e instanceof StorageException described) {
            return described;
        }
        return new StorageException("could not " + action + ": " + reason(e), e);
    }

    private static String reason(IOException e) {
        if (e instanceof AccessDeniedException denied) {
            return "no permission for " + denied.getFile();
        }
        if (e instanceof NoSuchFileException missing) {
            return missing.getFile() + " is missing";
        }
        if (e instanceof FileAlreadyExistsException taken) {
            return taken.getFile() + " exists and is a file";
        }
        if (e instanceof FileSystemException failed && failed.getReason() == null) {
            return failed.toString();
        }
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }

    boolean hasFailed() {
        return first.get() != null;
    }

    /** Something that may fail. */
    interface Action {
        void run() throws IOException;
    }
}
