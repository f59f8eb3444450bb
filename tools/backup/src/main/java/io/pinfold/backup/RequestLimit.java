package io.pinfold.backup;

import io.pinfold.Acl;
import io.pinfold.Op;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.JuteWriter;
import io.pinfold.wire.Request;
import io.pinfold.wire.RequestCodec;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The length of the longest request that the servers accept, which is their {@code jute.maxbuffer}. Immutable.
 *
 * @param isKnown false if the servers do not report it; {@code bytes} is then the default
 */
record RequestLimit(int bytes, boolean isKnown) {
    static final RequestLimit UNKNOWN = new RequestLimit(FrameLimits.DEFAULT_MAX_FRAME, false);

    private static final int REQUEST_HEADER = 8;
    /** It precedes each operation of a transaction, and another one ends the transaction. */
    private static final int OPERATION_HEADER = 9;

    /** Transactions of many znodes stay shorter than this, so that other clients need not wait long. */
    private static final int MAX_BATCH_BYTES = 400 << 10;

    static RequestLimit of(int bytes) {
        return new RequestLimit(bytes, true);
    }

    /** {@return how many bytes the operations of one transaction can take} */
    int transactionBytes() {
        return bytes - REQUEST_HEADER - OPERATION_HEADER;
    }

    /** {@return how many bytes the operations of a transaction for several znodes should take} */
    int batchBytes() {
        return Math.min(MAX_BATCH_BYTES, transactionBytes());
    }

    /** {@return whether the operations fit into one request} A single one needs no transaction around it. */
    boolean fits(List<Op> ops) {
        return ops.size() == 1 ? requestBytes(ops.get(0)) <= bytes : bytesOf(ops) <= transactionBytes();
    }

    boolean fitsAcl(String path, List<Acl> acl) {
        return requestBytes(path, acl) <= bytes;
    }

    /**
     * Fails if the servers are known to reject a request.
     *
     * @param part what the request carries of the znode
     */
    void require(String path, String part, long requestBytes) throws IOException {
        if (isKnown && requestBytes > bytes) {
            throw new IOException(String.format(
                    Locale.ROOT,
                    "nothing was changed, because the %s of %s needs a request of %,d bytes and the servers accept %,d; raise"
                            + " jute.maxbuffer on all servers",
                    part,
                    path,
                    requestBytes,
                    bytes));
        }
    }

    /** {@return the bytes that the operations take in a transaction} */
    static long bytesOf(List<Op> ops) {
        return ops.stream().mapToLong(op -> OPERATION_HEADER + bodyBytes(op)).sum();
    }

    /** {@return the length of the request that carries only this operation} */
    static long requestBytes(Op op) {
        return REQUEST_HEADER + bodyBytes(op);
    }

    /** {@return the length of the request that sets an ACL} */
    static long requestBytes(String path, List<Acl> acl) {
        return REQUEST_HEADER + bodyBytes(new Request.SetAcl(path, acl, -1), null);
    }

    private static long bodyBytes(Op op) {
        if (op instanceof Op.Create create) {
            return bodyBytes(
                    RequestCodec.create(op.path(), null, create.acl(), create.mode(), create.ttlMillis()),
                    create.data());
        }
        if (op instanceof Op.SetData set) {
            return bodyBytes(new Request.SetData(op.path(), null, -1), set.data());
        }
        return bodyBytes(new Request.Delete(op.path(), -1), null); // a check has the same fields
    }

    private static long bodyBytes(Request withoutData, byte @Nullable [] data) {
        JuteWriter out = new JuteWriter();
        withoutData.write(out);
        return (long) out.size() + (data == null ? 0 : data.length);
    }
}
