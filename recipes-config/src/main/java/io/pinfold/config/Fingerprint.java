package io.pinfold.config;

import io.pinfold.Acl;
import io.pinfold.Op;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes a hash of a list of changes that is the same in every process and Java version. Stateless. */
final class Fingerprint {
    private Fingerprint() {}

    /** {@return the SHA-256 of the changes, as 64 hexadecimal digits} */
    static String of(List<Op> changes) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            DataOutputStream out =
                    new DataOutputStream(new DigestOutputStream(OutputStream.nullOutputStream(), digest));
            for (Op change : changes) {
                write(out, change);
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen in memory
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java version supports SHA-256", e);
        }
    }

    private static void write(DataOutputStream out, Op change) throws IOException {
        out.writeUTF(change.path());
        if (change instanceof Op.Create create) {
            out.writeUTF("create " + create.mode() + ' ' + create.ttlMillis());
            for (Acl acl : create.acl()) {
                out.writeUTF(acl.permissions() + ":" + acl.scheme() + ':' + acl.id());
            }
            write(out, create.data());
        } else if (change instanceof Op.SetData set) {
            out.writeUTF("set " + set.version());
            write(out, set.data());
        } else if (change instanceof Op.Delete delete) {
            out.writeUTF("delete " + delete.version());
        } else if (change instanceof Op.Check check) {
            out.writeUTF("check " + check.version());
        }
    }

    private static void write(DataOutputStream out, byte @Nullable [] data) throws IOException {
        out.writeInt(data == null ? -1 : data.length);
        if (data != null) {
            out.write(data);
        }
    }
}
