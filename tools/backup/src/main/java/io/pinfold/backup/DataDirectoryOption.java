package io.pinfold.backup;

import io.pinfold.BadArgumentsException;
import io.pinfold.evidence.Checklist;
import io.pinfold.server.recovery.RecordedMembers;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.shell.Connector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where the files of a server are. Confined to the thread that runs the command. */
final class DataDirectoryOption {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A member of an ensemble gets changes a moment later than the majority that decides them. */
    private final long patienceNanos;

    @Option(
            names = "--server",
            paramLabel = "URL",
            description = {
                "A member on another machine: its admin port, such as https://one.example:8080.",
                "It serves its files to the super user, identified by --auth-file or --tls-cert."
            })
    private @Nullable String server;

    @Option(
            names = {"-d", "--data"},
            paramLabel = "DIR",
            defaultValue = "${env:PINFOLD_DATA}",
            description = "The dataDir of a server on this machine, which may be running; default: $PINFOLD_DATA.")
    private @Nullable Path directory;

    /** Exists while the files of another machine are read. */
    private @Nullable RemoteFiles files;

    DataDirectoryOption() {
        this(TimeUnit.SECONDS.toNanos(5));
    }

    /** @param patienceNanos how long the files may lack changes that the ensemble has */
    DataDirectoryOption(long patienceNanos) {
        this.patienceNanos = patienceNanos;
    }

    /** {@return who had a session, as far as the server can be asked; else empty} */
    String userOf(long session) throws IOException {
        return files == null || session == 0 ? "" : files.userOf(session);
    }

    /** {@return the place, for messages} */
    String location() {
        return String.valueOf(server == null ? directory : server);
    }

    /** Reads the files, and begins again if one of them vanishes. */
    <T> T read(Connector connector, DataDirectory.Reading<T> reading) throws IOException {
        if (server != null) {
            RemoteFiles member = RemoteFiles.of(server, connector);
            files = member;
            return DataDirectory.repeat(() -> readCopy(member, reading));
        }
        if (directory == null) {
            throw new BadArgumentsException(
                    null,
                    "specify whose files to read: --data DIR, the dataDir of a server on this machine, or --server URL, the"
                            + " admin port of another member");
        }
        return DataDirectory.read(directory, reading);
    }

    /**
     * Reads the files when they have everything that the ensemble decided before the session of the witness.
     *
     * @param mayBeAlone whether the files of a server without peers need no witness
     * @param checks gets the answer to {@link WitnessSession#CHECK}
     * @throws IOException also if they do not have it after some seconds
     */
    <T> T readLatest(
            Connector connector,
            WitnessSession witness,
            boolean mayBeAlone,
            Checklist checks,
            DataDirectory.Reading<T> reading)
            throws IOException {
        if (server != null || !mayBeAlone) {
            witness.id(); // later, all files would have to be copied again
        }
        long end = System.nanoTime() + patienceNanos;
        while (true) {
            boolean isBegun = witness.isBegun(); // otherwise it begins after these files were opened
            Optional<T> result = read(connector, storage -> {
                storage.requireComplete();
                if (mayBeAlone && RecordedMembers.isAlone(storage)) {
                    T read = reading.read(storage);
                    checks.good(WitnessSession.CHECK);
                    return Optional.of(read);
                }
                if (!witness.isIn(storage) || !isBegun) {
                    return Optional.empty();
                }
                T read = reading.read(storage);
                witness.answer(checks);
                return Optional.of(read);
            });
            if (result.isPresent()) {
                return result.get();
            }
            if (!isBegun) {
                end = System.nanoTime()
                        + patienceNanos; // an ensemble without a majority lets its clients wait for long
            } else if (System.nanoTime() - end > 0) {
                throw new IOException("the files in " + location() + " lack the latest changes of the ensemble at "
                        + connector.servers() + ", because their server does not run, is behind, or belongs to another"
                        + " ensemble; use another member");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static <T> T readCopy(RemoteFiles files, DataDirectory.Reading<T> reading) throws IOException {
        try (Scratch copy = new Scratch()) {
            files.copy(copy.directory());
            return reading.read(ReadOnlyStorage.open(copy.directory()));
        }
    }
}
