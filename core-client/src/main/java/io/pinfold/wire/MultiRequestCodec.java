package io.pinfold.wire;

import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the operations of a transaction or of a batch of reads. Each operation follows a small header; a
 * special header ends the list. Neither can be nested, so there is no recursion. Stateless.
 */
final class MultiRequestCodec {
    /** The type in the headers of errors and of the end. */
    static final int NO_TYPE = -1;

    private MultiRequestCodec() {}

    /** {@return a copy of the operations of a {@link OpCode#MULTI} or {@link OpCode#MULTI_READ}} */
    static List<Request> copyOf(OpCode list, List<Request> ops) {
        List<Request> copy = List.copyOf(ops);
        for (Request op : copy) {
            if (!isPartOf(list, op.opCode())) {
                throw new IllegalArgumentException(misplaced(list, op.opCode()));
            }
        }
        return copy;
    }

    static void write(JuteWriter out, List<Request> ops) {
        for (Request op : ops) {
            writeHeader(out, op.opCode().number(), false, -1);
            op.write(out);
        }
        writeEnd(out);
    }

    /** {@return the operations of a {@link OpCode#MULTI} or {@link OpCode#MULTI_READ}} */
    static List<Request> read(OpCode list, JuteReader in) throws MalformedFrameException {
        return readAll(in, (type, body) -> {
            OpCode op = OpCode.of(type);
            if (op == null || op == OpCode.ERROR) {
                throw new MalformedFrameException("Operation " + type + " cannot be part of a list");
            }
            if (!isPartOf(list, op)) {
                throw new MalformedFrameException(misplaced(list, op));
            }
            return RequestCodec.read(op, body);
        });
    }

    /** Reads one operation or result, after its header. */
    interface Element<T> {
        T read(int type, JuteReader in) throws MalformedFrameException;
    }

    /** {@return the elements of a list of operations or results, up to the header that ends it} */
    static <T> List<T> readAll(JuteReader in, Element<T> element) throws MalformedFrameException {
        List<T> elements = new ArrayList<>(4);
        while (true) {
            int type = in.readInt();
            boolean done = in.readBool();
            in.readInt();
            if (done) {
                return List.copyOf(elements);
            }
            elements.add(element.read(type, in));
        }
    }

    static void writeHeader(JuteWriter out, int type, boolean done, int error) {
        out.writeInt(type);
        out.writeBool(done);
        out.writeInt(error);
    }

    static void writeEnd(JuteWriter out) {
        writeHeader(out, NO_TYPE, true, -1);
    }

    private static boolean isPartOf(OpCode list, OpCode op) {
        return list == OpCode.MULTI
                ? op.isCreate() || op == OpCode.DELETE || op == OpCode.SET_DATA || op == OpCode.CHECK
                : op == OpCode.GET_DATA || op == OpCode.GET_CHILDREN;
    }

    private static String misplaced(OpCode list, OpCode op) {
        return op + " cannot be part of a " + (list == OpCode.MULTI ? "transaction" : "batch of reads");
    }
}
