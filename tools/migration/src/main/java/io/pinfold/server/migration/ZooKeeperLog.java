package io.pinfold.server.migration;

import io.pinfold.wire.JuteReader;
import io.pinfold.wire.MalformedFrameException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.Adler32;
import org.jspecify.annotations.Nullable;

/** Reads a log file of Apache ZooKeeper. Stateless. */
final class ZooKeeperLog {
    static final int MAGIC = 0x5a4b4c47;
    private static final int VERSION = 2;
    private static final int END_OF_RECORD = 0x42;
    private static final int MOST_BYTES = 1 << 30;
    /** Checksum and length of a record. */
    private static final int HEAD_BYTES = 12;

    private ZooKeeperLog() {}

    /** {@return what a file has before its first record} ZooKeeper deletes a file without it. */
    static ByteBuffer head() {
        return ByteBuffer.allocate(16).putInt(MAGIC).putInt(VERSION).putLong(0).flip();
    }

    /**
     * Reads to the end of what was written. A record that a crash left half written is the end, and has only zeros behind it; a damaged one
     * is an error.
     *
     * @return whether the file ends as ZooKeeper leaves it, and not within a record
     */
    static boolean read(Path file, LongConsumer progress, Consumer<ZooKeeperTxn> consumer) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            if (in.available() == 0) {
                return false;
            }
            if (in.readInt() != MAGIC || in.readInt() != VERSION) {
                throw new IOException(file + " is not a ZooKeeper transaction log of a supported version");
            }
            in.readLong();
            long at = 16;
            for (byte[] entry = next(in, file, at); entry != null; entry = next(in, file, at)) {
                try {
                    consumer.accept(ZooKeeperTxn.read(new JuteReader(entry)));
                } catch (MalformedFrameException e) {
                    throw new IOException(file + " at byte " + at + ": " + e.getMessage(), e);
                }
                at += 13 + entry.length;
                progress.accept(13 + entry.length);
            }
            return endsWell(file, at);
        }
    }

    /** ZooKeeper fills its files with zeros in advance. What a crash left half written may be in front of them. */
    private static boolean endsWell(Path file, long at) throws IOException {
        long size = Files.size(file);
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), 1 << 16))) {
            in.skipNBytes(at);
            long torn = 0;
            if (size - at >= HEAD_BYTES) {
                long checksum = in.readLong();
                int length = in.readInt();
                torn = checksum == 0 && length == 0 ? 0 : length + 1L;
            }
            if (torn > Math.max(0, size - at - HEAD_BYTES)) {
                return false;
            }
            in.skipNBytes(torn);
            byte[] rest = new byte[1 << 16];
            for (int count = in.read(rest); count >= 0; count = in.read(rest)) {
                for (int i = 0; i < count; i++) {
                    if (rest[i] != 0) {
                        if (size - at < HEAD_BYTES) {
                            return false;
                        }
                        throw new IOException(
                                file + " is damaged at byte " + at + ": data follows an unterminated record");
                    }
                }
            }
            return true;
        }
    }

    private static byte @Nullable [] next(DataInputStream in, Path file, long at) throws IOException {
        byte[] entry;
        long checksum;
        try {
            checksum = in.readLong();
            int length = in.readInt();
            if (length == 0) {
                return null;
            }
            if (length < 0 || length > MOST_BYTES) {
                throw new IOException(file + " is damaged at byte " + at + ": a record of " + length + " bytes");
            }
            entry = in.readNBytes(length);
            if (entry.length < length || in.readByte() != END_OF_RECORD) {
                return null;
            }
        } catch (EOFException e) {
            return null; // the server stopped while it wrote this
        }
        Adler32 adler = new Adler32();
        adler.update(entry);
        if (adler.getValue() != checksum) {
            throw new IOException(file + " is damaged at byte " + at + ": the checksum of the record is wrong");
        }
        return entry;
    }
}
