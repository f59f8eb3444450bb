package io.pinfold.wire;

import io.pinfold.ErrorCode;
import io.pinfold.OpResult;
import io.pinfold.ReadResult;
import io.pinfold.Stat;
import java.util.List;

/**
 * Encodes and decodes the results of a transaction or of a batch of reads. Each result follows a small header; a
 * special header ends the list. Stateless.
 */
public final class MultiReplyCodec {
    private MultiReplyCodec() {}

    /**
     * Appends the results of a transaction.
     *
     * @param out the destination
     * @param ops the operations, which determine the form of the results
     * @param results one result for each, in the same order
     */
    public static void write(JuteWriter out, List<Request> ops, List<OpResult> results) {
        if (ops.size() != results.size()) {
            throw new IllegalArgumentException(results.size() + " results for " + ops.size() + " operations");
        }
        for (int i = 0; i < results.size(); i++) {
            writeOne(out, ops.get(i).opCode(), results.get(i));
        }
        MultiRequestCodec.writeEnd(out);
    }

    private static void writeOne(JuteWriter out, OpCode op, OpResult result) {
        switch (result) {
            case OpResult.Failed failed -> writeError(out, failed.code());
            case OpResult.Created created -> writeCreated(out, op, created);
            case OpResult.DataSet dataSet -> {
                MultiRequestCodec.writeHeader(out, OpCode.SET_DATA.number(), false, 0);
                ReplyFieldCodec.writeStat(out, dataSet.stat());
            }
            case OpResult.Deleted _ -> MultiRequestCodec.writeHeader(out, OpCode.DELETE.number(), false, 0);
            case OpResult.Checked _ -> MultiRequestCodec.writeHeader(out, OpCode.CHECK.number(), false, 0);
        }
    }

    /** A plain create gets the plain form of the result, because old clients know no other. */
    private static void writeCreated(JuteWriter out, OpCode op, OpResult.Created created) {
        if (op == OpCode.CREATE) {
            MultiRequestCodec.writeHeader(out, OpCode.CREATE.number(), false, 0);
            out.writeString(created.path());
            return;
        }
        Stat stat = created.stat();
        if (stat == null) {
            throw new IllegalArgumentException("The result of " + op + " needs metadata");
        }
        MultiRequestCodec.writeHeader(out, OpCode.CREATE2.number(), false, 0);
        ReplyBodyCodec.writeCreated(out, created.path(), stat);
    }

    /**
     * Appends the error of one read of a batch, in place of {@link #beginRead} and a body.
     *
     * @param out the destination
     * @param code the error
     */
    public static void writeError(JuteWriter out, ErrorCode code) {
        MultiRequestCodec.writeHeader(out, MultiRequestCodec.NO_TYPE, false, code.number());
        out.writeInt(code.number());
    }

    /**
     * {@return the next results of a transaction}
     *
     * @param in the source
     * @throws MalformedFrameException if the bytes are not such results
     */
    public static List<OpResult> read(JuteReader in) throws MalformedFrameException {
        return MultiRequestCodec.readAll(in, MultiReplyCodec::readOne);
    }

    private static OpResult readOne(int type, JuteReader in) throws MalformedFrameException {
        OpCode op = OpCode.of(type);
        if (op == OpCode.ERROR) {
            return new OpResult.Failed(ErrorCode.ofNumber(in.readInt()));
        } else if (op == OpCode.CREATE) {
            return new OpResult.Created(in.readPath(), null);
        } else if (op == OpCode.CREATE2) {
            return ReplyBodyCodec.readCreated(in, OpResult.Created::new);
        } else if (op == OpCode.SET_DATA) {
            return new OpResult.DataSet(ReplyFieldCodec.readStat(in));
        } else if (op == OpCode.DELETE) {
            return new OpResult.Deleted();
        } else if (op == OpCode.CHECK) {
            return new OpResult.Checked();
        }
        throw new MalformedFrameException("A result of type " + type + " in a transaction");
    }

    /**
     * Appends the results of a batch of reads.
     *
     * @param out the destination
     * @param results the results in the order of the reads
     */
    public static void writeReads(JuteWriter out, List<ReadResult> results) {
        for (ReadResult result : results) {
            switch (result) {
                case ReadResult.Failed failed -> writeError(out, failed.code());
                case ReadResult.Data data -> {
                    beginRead(out, OpCode.GET_DATA);
                    ReplyBodyCodec.writeData(out, data.data(), to -> ReplyFieldCodec.writeStat(to, data.stat()));
                }
                case ReadResult.Children children -> {
                    beginRead(out, OpCode.GET_CHILDREN);
                    ReplyFieldCodec.writeStrings(out, children.names());
                }
            }
        }
        MultiRequestCodec.writeEnd(out);
    }

    /**
     * Starts one result of a batch of reads, so that a server needs no list of them. The body of the operation's own
     * reply must follow. {@link #writeReads} with an empty list ends the batch.
     *
     * @param out the destination
     * @param op {@link OpCode#GET_DATA} or {@link OpCode#GET_CHILDREN}
     */
    public static void beginRead(JuteWriter out, OpCode op) {
        MultiRequestCodec.writeHeader(out, op.number(), false, 0);
    }

    /**
     * {@return the next results of a batch of reads}
     *
     * @param in the source
     * @throws MalformedFrameException if the bytes are not such results
     */
    public static List<ReadResult> readReads(JuteReader in) throws MalformedFrameException {
        return MultiRequestCodec.readAll(in, MultiReplyCodec::readOneRead);
    }

    private static ReadResult readOneRead(int type, JuteReader in) throws MalformedFrameException {
        OpCode op = OpCode.of(type);
        if (op == OpCode.ERROR) {
            return new ReadResult.Failed(ErrorCode.ofNumber(in.readInt()));
        } else if (op == OpCode.GET_DATA) {
            return ReplyBodyCodec.readData(in, ReadResult.Data::new);
        } else if (op == OpCode.GET_CHILDREN) {
            return new ReadResult.Children(ReplyFieldCodec.readStrings(in));
        }
        throw new MalformedFrameException("A result of type " + type + " in a batch of reads");
    }
}
