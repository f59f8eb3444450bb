package io.pinfold.server.storage;

import java.util.zip.CRC32C;

/** The checksums of all files. Stateless. */
final class Checksums {
    private Checksums() {}

    static int crc(byte[] bytes, int off, int len) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, off, len);
        return (int) crc.getValue();
    }

    /** {@return the checksum of a transaction, which is the same on every member} */
    static int content(long zxid, byte[] payload) {
        CRC32C crc = new CRC32C();
        update(crc, zxid, Long.SIZE);
        update(crc, payload.length, Integer.SIZE);
        crc.update(payload, 0, payload.length);
        return (int) crc.getValue();
    }

    /**
     * {@return the chain value after a transaction} It depends on every transaction before, so two members that agree on
     * it agree on the whole history. Spread with odd constants so that a change anywhere changes every later value.
     */
    static long chain(long previous, long zxid, int content) {
        long mixed = (previous ^ zxid * 0x9E3779B97F4A7C15L) + (content & 0xffffffffL);
        mixed = (mixed ^ mixed >>> 32) * 0xD6E8FEB86659FD93L;
        mixed = (mixed ^ mixed >>> 29) * 0xBF58476D1CE4E5B9L;
        return mixed ^ mixed >>> 32;
    }

    /**
     * {@return what is mixed into the checks of one file} It depends on a secret, so that nobody can send a payload that
     * passes for a record, and on the file, so that bytes of another file never pass.
     */
    static int salt(Identity identity, long sequence) {
        CRC32C crc = new CRC32C();
        crc.update(identity.sessionKey(), 0, identity.sessionKey().length);
        update(crc, identity.incarnation(), Long.SIZE);
        update(crc, sequence, Long.SIZE);
        return (int) crc.getValue();
    }

    /** Adds a big-endian number without a buffer, which would be garbage for each entry. */
    private static void update(CRC32C crc, long number, int bits) {
        for (int shift = bits - 8; shift >= 0; shift -= 8) {
            crc.update((int) (number >>> shift));
        }
    }
}
