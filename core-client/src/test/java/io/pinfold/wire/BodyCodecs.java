package io.pinfold.wire;

import io.pinfold.Acl;
import io.pinfold.OpResult;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import java.util.List;
import java.util.Objects;

/** The bodies of replies that {@link ReplyBodyCodec} supports, as {@link Codec}s. Stateless. */
final class BodyCodecs {
    /** A znode's children, and its metadata. */
    record Listing(List<String> names, Stat stat) {}

    /** A znode's access control list, and its metadata. */
    record Access(List<Acl> acl, Stat stat) {}

    /** A challenge, or none. */
    record Token(byte[] bytes) {}

    static final Codec<String> PATH =
            new Codec<>("path", RandomRecords::text, JuteReader::readPath, JuteWriter::writeString);

    static final Codec<OpResult.Created> CREATED = new Codec<>(
            "new znode",
            random -> new OpResult.Created(random.text(), random.stat()),
            in -> ReplyBodyCodec.readCreated(in, OpResult.Created::new),
            (out, created) -> ReplyBodyCodec.writeCreated(out, created.path(), Objects.requireNonNull(created.stat())));

    static final Codec<ReadResult.Data> DATA = new Codec<>(
            "data and stat",
            random -> new ReadResult.Data(random.data(), random.stat()),
            in -> ReplyBodyCodec.readData(in, ReadResult.Data::new),
            (out, data) -> ReplyBodyCodec.writeData(out, data.data(), stat(data.stat())));

    static final Codec<List<String>> NAMES =
            new Codec<>("names", RandomRecords::texts, ReplyFieldCodec::readStrings, ReplyFieldCodec::writeStrings);

    static final Codec<Listing> CHILDREN = new Codec<>(
            "names and stat",
            random -> new Listing(random.texts(), random.stat()),
            in -> ReplyBodyCodec.readChildren(in, Listing::new),
            (out, listing) -> {
                ReplyFieldCodec.writeStrings(out, listing.names());
                ReplyFieldCodec.writeStat(out, listing.stat());
            });

    static final Codec<Access> ACL = new Codec<>(
            "acls and stat",
            random -> new Access(random.acls(), random.stat()),
            in -> ReplyBodyCodec.readAcl(in, Access::new),
            (out, access) -> ReplyBodyCodec.writeAcl(out, access.acl(), stat(access.stat())));

    static final Codec<Integer> COUNT =
            new Codec<>("count", RandomRecords::number, JuteReader::readInt, JuteWriter::writeInt);

    static final Codec<Token> TOKEN = new Codec<>(
            "token",
            random -> new Token(random.data()),
            in -> new Token(in.readBuffer()),
            (out, token) -> out.writeBuffer(token.bytes()));

    static final Codec<Integer> WATCH_ADDED = new Codec<>(
            "watch added", random -> 0, JuteReader::readInt, (out, none) -> ReplyBodyCodec.writeWatchAdded(out));

    static final List<Codec<?>> ALL = List.of(PATH, CREATED, DATA, NAMES, CHILDREN, ACL, COUNT, TOKEN, WATCH_ADDED);

    private BodyCodecs() {}

    private static ReplyBodyCodec.StatSource stat(Stat stat) {
        return out -> ReplyFieldCodec.writeStat(out, stat);
    }
}
