package io.pinfold.backup;

import io.pinfold.server.admin.BackupEncoder;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.ZnodeState;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Writes a backup under a temporary name that only its owner may read. It gets its own name when it is complete and on disk. Confined to one
 * thread; the caller must close it.
 */
final class BackupWriter implements AutoCloseable {
    private final Path target;
    private final Path staged;
    /** Whether there was a file with this name at the beginning. One that another process writes meanwhile stays. */
    private final boolean isReplaced;

    private final FileOutputStream file;
    private final BackupEncoder encoder;

    /** Begins a backup; an existing file is replaced at the end. */
    BackupWriter(Path target, BackupHeader header) throws IOException {
        this.target = target.toAbsolutePath();
        this.isReplaced = Files.exists(target);
        try {
            Path directory = this.target.getParent();
            this.staged = Files.createTempFile(directory, target.getFileName() + ".", ".part");
            staged.toFile().deleteOnExit(); // also after Ctrl-C
            this.file = new FileOutputStream(staged.toFile());
        } catch (IOException e) {
            throw failed(e);
        }
        boolean begun = false;
        try {
            this.encoder = new BackupEncoder(file, header);
            begun = true;
        } catch (IOException e) {
            throw failed(e);
        } finally {
            if (!begun) {
                close();
            }
        }
    }

    private IOException failed(IOException e) {
        // The message of such an exception may be only a path.
        String reason = e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage());
        return new IOException("the backup " + target + " cannot be written: " + reason, e);
    }

    void add(ZnodeState node) throws IOException {
        try {
            encoder.add(node);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    void complete() throws IOException {
        try {
            encoder.finish();
            file.getFD().sync();
            file.close();
            BackupReader.verify(staged);
            if (isReplaced) {
                Files.move(staged, target, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(staged, target);
            }
        } catch (IOException e) {
            throw failed(e);
        }
        forceName();
    }

    /** Otherwise a power failure could take the name of a backup that was reported as complete. */
    private void forceName() {
        try (FileChannel directory = FileChannel.open(target.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(true);
        } catch (IOException e) {
            // some network file systems cannot do this; their servers store names by themselves
        }
    }

    /** Deletes what is not complete. */
    @Override
    public void close() throws IOException {
        file.close();
        Files.deleteIfExists(staged);
    }
}
