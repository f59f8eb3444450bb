package io.pinfold.backup;

import io.pinfold.server.admin.BackupFormat;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.server.tree.ZnodeState;
import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/** Reads a backup and verifies it on the way. Confined to one thread; the caller must close it. */
final class BackupReader implements AutoCloseable {
    private final Path path;
    private final CheckedInputStream checked;
    private final DataInputStream in;
    private final BackupHeader header;
    private JuteReader block = new JuteReader();
    private long znodes;
    private int lastBytes;
    private boolean ended;

    BackupReader(Path path) throws IOException {
        this.path = path;
        try {
            this.checked = new CheckedInputStream(new BufferedInputStream(Files.newInputStream(path)), new CRC32C());
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + path, e);
        }
        this.in = new DataInputStream(checked);
        boolean opened = false;
        try {
            this.header = readHeader();
            opened = true;
        } catch (EOFException e) {
            throw new IOException(path + " is not a Pinfold backup, or is truncated", e);
        } catch (MalformedFrameException e) {
            throw damaged(e);
        } finally {
            if (!opened) {
                checked.close();
            }
        }
    }

    private BackupHeader readHeader() throws IOException, MalformedFrameException {
        if (in.readLong() != BackupFormat.MAGIC) {
            throw new IOException(path + " is not a Pinfold backup");
        }
        int version = in.readInt();
        if (version != BackupFormat.VERSION) {
            throw new IOException(path + " has the format " + version + "; this version of Pinfold reads format "
                    + BackupFormat.VERSION);
        }
        JuteReader first = readBlock();
        if (first == null) {
            throw new MalformedFrameException("There is no header");
        }
        return BackupFormat.readHeader(first);
    }

    BackupHeader header() {
        return header;
    }

    /** {@return the next znode, parents before their children; null after the last, when the whole file has been verified} */
    @Nullable
    ZnodeState next() throws IOException {
        try {
            while (!ended && block.remaining() == 0) {
                JuteReader following = readBlock();
                if (following == null) {
                    ended = true;
                } else {
                    block = following;
                }
            }
            if (ended) {
                return null;
            }
            znodes++;
            int before = block.remaining();
            ZnodeState node = BackupFormat.readZnode(block);
            lastBytes = before - block.remaining();
            return node;
        } catch (EOFException e) {
            throw new IOException("the backup " + path + " is truncated", e);
        } catch (MalformedFrameException e) {
            throw damaged(e);
        }
    }

    /** {@return how many bytes the last znode took, about as many as a request that creates it} */
    int lastBytes() {
        return lastBytes;
    }

    /** {@return the next block, or null if the file ends here as it should} */
    private @Nullable JuteReader readBlock() throws IOException, MalformedFrameException {
        int length = in.readInt();
        if (length == BackupFormat.END) {
            long count = in.readLong();
            int all = (int) checked.getChecksum().getValue();
            if (count != znodes || in.readInt() != all || in.read() >= 0) {
                throw new MalformedFrameException("Its trailer does not match its contents");
            }
            return null;
        }
        if (length <= 0 || length > BackupFormat.MAX_BLOCK_BYTES) {
            throw new MalformedFrameException("A block has the length " + length);
        }
        int check = in.readInt();
        byte[] bytes = in.readNBytes(length); // grows with what is there
        if (bytes.length < length) {
            throw new EOFException();
        }
        if (BackupFormat.check(bytes, length) != check) {
            throw new MalformedFrameException("A checksum is wrong after znode " + znodes);
        }
        return new JuteReader(bytes);
    }

    private IOException damaged(MalformedFrameException e) {
        return new IOException("the backup " + path + " is damaged: " + e.getMessage(), e);
    }

    /** Reads a whole backup; {@return the number of its znodes} */
    static long verify(Path path) throws IOException {
        try (BackupReader reader = new BackupReader(path)) {
            while (reader.next() != null) {
                // reading verifies
            }
            return reader.znodes;
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
