package io.pinfold.wire;

import io.pinfold.AuthId;
import io.pinfold.OpResult;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * One kind of record with its encoder and decoder, for tests that apply to all kinds. Immutable.
 *
 * @param name the name in failure messages
 * @param random creates a record with random content
 * @param read decodes a record
 * @param write encodes a record
 * @param <T> the type of the record
 */
record Codec<T>(String name, Function<RandomRecords, T> random, Reading<T> read, BiConsumer<JuteWriter, T> write) {

    /** Decodes a record. */
    interface Reading<T> {
        T from(JuteReader in) throws MalformedFrameException;
    }

    static final Codec<Stat> STAT =
            new Codec<>("stat", RandomRecords::stat, ReplyFieldCodec::readStat, ReplyFieldCodec::writeStat);

    static final Codec<List<String>> TEXTS =
            new Codec<>("texts", RandomRecords::texts, ReplyFieldCodec::readStrings, ReplyFieldCodec::writeStrings);

    static final Codec<List<AuthId>> IDENTITIES = new Codec<>(
            "identities", RandomRecords::authIds, ReplyFieldCodec::readAuthIds, ReplyFieldCodec::writeAuthIds);

    static final Codec<List<OpResult>> MULTI =
            new Codec<>("transaction results", RandomRecords::multiResults, MultiReplyCodec::read, Codec::writeResults);

    static final Codec<List<ReadResult>> MULTI_READ = new Codec<>(
            "read results", RandomRecords::readResults, MultiReplyCodec::readReads, MultiReplyCodec::writeReads);

    /** All requests, parts of replies and bodies. */
    static List<Codec<?>> all() {
        List<Codec<?>> codecs = new ArrayList<>();
        for (OpCode op : OpCode.values()) {
            if (op.isRequest() || op == OpCode.CHECK) {
                codecs.add(new Codec<>(
                        op.toString(),
                        random -> random.request(op),
                        in -> RequestCodec.read(op, in),
                        (out, request) -> request.write(out)));
            }
        }
        codecs.add(new Codec<>(
                "connect request",
                RandomRecords::connectRequest,
                ConnectRequest::read,
                (out, request) -> request.write(out)));
        codecs.add(new Codec<>(
                "connect response",
                RandomRecords::connectResponse,
                ConnectResponse::read,
                (out, response) -> withPassword(response).write(out)));
        codecs.add(new Codec<>(
                "header",
                RandomRecords::header,
                ReplyHeader::read,
                (out, header) -> ReplyFieldCodec.writeHeader(out, header.xid(), header.zxid(), header.err())));
        codecs.add(new Codec<>("event", RandomRecords::event, WatcherEvent::read, (out, event) -> {
            out.writeInt(event.type());
            out.writeInt(event.state());
            out.writeString(event.path());
        }));
        codecs.add(STAT);
        codecs.add(new Codec<>("acls", RandomRecords::acls, ReplyFieldCodec::readAcls, ReplyFieldCodec::writeAcls));
        codecs.add(TEXTS);
        codecs.add(IDENTITIES);
        codecs.add(MULTI);
        codecs.add(MULTI_READ);
        codecs.addAll(BodyCodecs.ALL);
        return codecs;
    }

    /** {@return the encoded record} */
    byte[] bytes(T record) {
        JuteWriter out = new JuteWriter();
        write.accept(out, record);
        return out.toByteArray();
    }

    /** {@return an encoded record with random content} */
    byte[] randomBytes(RandomRecords records) {
        return bytes(random.apply(records));
    }

    /** The form of the results depends on the operations, so this creates matching operations. */
    private static void writeResults(JuteWriter out, List<OpResult> results) {
        List<Request> ops = new ArrayList<>();
        for (OpResult result : results) {
            boolean plain = result instanceof OpResult.Created created && created.stat() == null;
            ops.add(new Request.Create(plain ? OpCode.CREATE : OpCode.CREATE2, "/", null, List.of(), 0, -1));
        }
        MultiReplyCodec.write(out, ops, results);
    }

    /** A response from a foreign server may have a password that our server never sends. */
    private static ConnectResponse withPassword(ConnectResponse response) {
        return new ConnectResponse(
                response.protocolVersion(),
                response.timeoutMillis(),
                response.sessionId(),
                Arrays.copyOf(response.password(), FrameLimits.PASSWORD_BYTES),
                response.readOnly(),
                response.hasReadOnlyFlag());
    }
}
