package io.pinfold.testlog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.io.PrintStream;

/** The most recent bytes that were written to some streams, in a ring buffer. Thread-safe. */
final class RecentOutput {
    private final byte[] ring;
    private long written;

    RecentOutput(int capacity) {
        ring = new byte[capacity];
    }

    /** {@return a stream that writes to the given one, and records what it writes} */
    PrintStream recording(PrintStream target) {
        OutputStream tee = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                append(bytes, offset, length);
                target.write(bytes, offset, length);
            }

            @Override
            public void flush() {
                target.flush();
            }
        };
        return new PrintStream(tee, true, UTF_8);
    }

    synchronized long position() {
        return written;
    }

    /** {@return what was written since a position, without the beginning if the buffer no longer has it} */
    synchronized String since(long position) {
        long first = Math.max(position, written - ring.length);
        byte[] bytes = new byte[(int) (written - first)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = ring[(int) ((first + i) % ring.length)];
        }
        return (first > position ? "[...]" : "") + new String(bytes, UTF_8);
    }

    private synchronized void append(byte[] bytes, int offset, int length) {
        for (int i = 0; i < length; i++) {
            ring[(int) (written++ % ring.length)] = bytes[offset + i];
        }
    }
}
