package io.pinfold.wire;

import io.pinfold.Acl;
import io.pinfold.Stat;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the bodies of replies, for the operations whose reply has more than one of the parts in
 * {@link ReplyFieldCodec}. Stateless.
 *
 * <p>The other operations: {@code exists}, {@code setData} and {@code setACL} return a
 * {@link ReplyFieldCodec#writeStat Stat}, {@code getEphemerals} a {@link ReplyFieldCodec#writeStrings list of strings},
 * {@code whoAmI} a {@link ReplyFieldCodec#writeAuthIds list of identities}, {@code multi} and {@code multiRead} their
 * results, {@code create} and {@code sync} a path, {@code getAllChildrenNumber} an int, {@code sasl} a buffer that is
 * null if there is no token. The rest have only a header.
 *
 * <p>Clients may ignore bodies that only repeat known values: the path of {@code sync} and the error of
 * {@code addWatch}.
 *
 * <p>A server encodes directly from its znodes, and a reader decodes directly to its caller's type, without copies in
 * between.
 */
public final class ReplyBodyCodec {
    /** Provides the metadata of a znode. */
    @FunctionalInterface
    public interface StatSource {
        /**
         * Appends the metadata in the form of {@link ReplyFieldCodec#writeStat}.
         *
         * @param out the destination
         */
        void writeStat(JuteWriter out);
    }

    private ReplyBodyCodec() {}

    /**
     * Appends the body for {@code create2}, {@code createContainer} and {@code createTTL}.
     *
     * @param out the destination
     * @param path the new znode
     * @param stat its metadata
     */
    public static void writeCreated(JuteWriter out, String path, Stat stat) {
        out.writeString(path);
        ReplyFieldCodec.writeStat(out, stat);
    }

    /**
     * {@return the result of {@code make} for the path and the metadata in the body for {@code create2},
     * {@code createContainer} or {@code createTTL}}
     *
     * @param in positioned after the header
     * @param make combines both to the result
     * @param <T> the type of the result
     * @throws MalformedFrameException if the bytes are not such a body
     */
    public static <T> T readCreated(JuteReader in, BiFunction<String, Stat, T> make) throws MalformedFrameException {
        return make.apply(in.readPath(), ReplyFieldCodec.readStat(in));
    }

    /**
     * Appends the body for {@code getData}.
     *
     * @param out the destination
     * @param data the data, or null if there is none
     * @param stat provides the metadata
     */
    public static void writeData(JuteWriter out, byte @Nullable [] data, StatSource stat) {
        out.writeBuffer(data);
        stat.writeStat(out);
    }

    /**
     * {@return the result of {@code make} for the data and the metadata in the body for {@code getData}}
     *
     * @param in positioned after the header
     * @param make combines both to the result; the data is null if there is none
     * @param <T> the type of the result
     * @throws MalformedFrameException if the bytes are not such a body
     */
    public static <T> T readData(JuteReader in, BiFunction<byte @Nullable [], Stat, T> make)
            throws MalformedFrameException {
        return make.apply(in.readBuffer(), ReplyFieldCodec.readStat(in));
    }

    /**
     * {@return the result of {@code make} for the names and the metadata in the body for {@code getChildren2}}
     *
     * @param in positioned after the header
     * @param make combines both to the result
     * @param <T> the type of the result
     * @throws MalformedFrameException if the bytes are not such a body
     */
    public static <T> T readChildren(JuteReader in, BiFunction<List<String>, Stat, T> make)
            throws MalformedFrameException {
        return make.apply(ReplyFieldCodec.readStrings(in), ReplyFieldCodec.readStat(in));
    }

    /**
     * Appends the body for {@code getACL}.
     *
     * @param out the destination
     * @param acl the access control list
     * @param stat provides the metadata
     */
    public static void writeAcl(JuteWriter out, List<Acl> acl, StatSource stat) {
        ReplyFieldCodec.writeAcls(out, acl);
        stat.writeStat(out);
    }

    /**
     * {@return the result of {@code make} for the access control list and the metadata in the body for {@code getACL}}
     *
     * @param in positioned after the header
     * @param make combines both to the result
     * @param <T> the type of the result
     * @throws MalformedFrameException if the bytes are not such a body
     */
    public static <T> T readAcl(JuteReader in, BiFunction<List<Acl>, Stat, T> make) throws MalformedFrameException {
        return make.apply(ReplyFieldCodec.readAcls(in), ReplyFieldCodec.readStat(in));
    }

    /**
     * Appends the body for {@code addWatch}, which repeats the header's error code: 0.
     *
     * @param out the destination
     */
    public static void writeWatchAdded(JuteWriter out) {
        out.writeInt(0);
    }
}
