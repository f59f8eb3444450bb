package io.pinfold.wire;

import io.pinfold.Acl;
import io.pinfold.CreateMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes and frames requests. Stateless. */
public final class RequestCodec {
    private RequestCodec() {}

    /**
     * {@return the next request}
     *
     * <p>Ignores trailing bytes, because later versions of the protocol append fields.
     *
     * @param op the operation from the header
     * @param in positioned after the header
     * @throws MalformedFrameException if the bytes are not such a request, or the operation is never a request
     */
    public static Request read(OpCode op, JuteReader in) throws MalformedFrameException {
        return switch (op) {
            case GET_DATA -> new Request.GetData(in.readPath(), in.readBool());
            case EXISTS -> new Request.Exists(in.readPath(), in.readBool());
            case SET_DATA -> new Request.SetData(in.readPath(), in.readBuffer(), in.readInt());
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> readCreate(op, in);
            case DELETE -> new Request.Delete(in.readPath(), in.readInt());
            case GET_CHILDREN -> new Request.GetChildren(in.readPath(), in.readBool());
            case GET_CHILDREN2 -> readGetChildren2(in);
            case PING -> Request.Ping.INSTANCE;
            case CHECK -> new Request.Check(in.readPath(), in.readInt());
            case MULTI -> new Request.Multi(MultiRequestCodec.read(op, in));
            case MULTI_READ -> new Request.MultiRead(MultiRequestCodec.read(op, in));
            case SYNC -> new Request.Sync(in.readPath());
            case GET_ACL -> new Request.GetAcl(in.readPath());
            case SET_ACL -> new Request.SetAcl(in.readPath(), ReplyFieldCodec.readAcls(in), in.readInt());
            case ADD_WATCH -> new Request.AddWatch(in.readPath(), in.readInt());
            case CHECK_WATCHES -> new Request.CheckWatches(in.readPath(), in.readInt());
            case REMOVE_WATCHES -> new Request.RemoveWatches(in.readPath(), in.readInt());
            case SET_WATCHES, SET_WATCHES2 -> readSetWatches(op, in);
            case AUTH -> new Request.Auth(in.readInt(), in.readText(), in.readBytes());
            case SASL -> new Request.Sasl(in.readBytes());
            case GET_EPHEMERALS -> new Request.GetEphemerals(in.readText());
            case GET_ALL_CHILDREN_NUMBER -> new Request.GetAllChildrenNumber(in.readPath());
            case RECONFIG -> new Request.Reconfig(in.readString(), in.readString(), in.readString(), in.readLong());
            case WHO_AM_I -> Request.WhoAmI.INSTANCE;
            case CLOSE_SESSION -> Request.CloseSession.INSTANCE;
            case NOTIFICATION, DELETE_CONTAINER, ERROR, CREATE_SESSION ->
                throw new MalformedFrameException(op + " is not a request");
        };
    }

    private static Request.GetChildren2 readGetChildren2(JuteReader in) throws MalformedFrameException {
        String path = in.readPath();
        boolean watch = in.readBool();
        int limit = in.remaining() >= 2 * Integer.BYTES ? in.readInt() : 0;
        return limit > 0
                ? new Request.GetChildren2(path, watch, limit, in.readText())
                : new Request.GetChildren2(path, watch);
    }

    private static Request.Create readCreate(OpCode op, JuteReader in) throws MalformedFrameException {
        return new Request.Create(
                op,
                in.readPath(),
                in.readBuffer(),
                ReplyFieldCodec.readAcls(in),
                in.readInt(),
                op == OpCode.CREATE_TTL ? in.readLong() : -1);
    }

    private static Request.SetWatches readSetWatches(OpCode op, JuteReader in) throws MalformedFrameException {
        return new Request.SetWatches(
                op,
                in.readLong(),
                ReplyFieldCodec.readStrings(in),
                ReplyFieldCodec.readStrings(in),
                ReplyFieldCodec.readStrings(in),
                op == OpCode.SET_WATCHES2 ? ReplyFieldCodec.readStrings(in) : List.of(),
                op == OpCode.SET_WATCHES2 ? ReplyFieldCodec.readStrings(in) : List.of());
    }

    /**
     * Appends a whole request: length, header and record.
     *
     * @param out the destination
     * @param xid the request's number
     * @param request the request
     */
    public static void writeFrame(JuteWriter out, int xid, Request request) {
        int frame = out.beginFrame();
        out.writeInt(xid);
        out.writeInt(request.opCode().number());
        request.write(out);
        out.endFrame(frame);
    }

    /**
     * {@return the request that creates a znode; the mode determines the operation}
     *
     * @param path the znode
     * @param data the data
     * @param acl the access control list
     * @param mode the kind of znode
     * @param ttlMillis the time to live, for modes that have one
     */
    public static Request.Create create(
            String path, byte @Nullable [] data, List<Acl> acl, CreateMode mode, long ttlMillis) {
        OpCode op = mode.hasTtl()
                ? OpCode.CREATE_TTL
                : mode == CreateMode.CONTAINER ? OpCode.CREATE_CONTAINER : OpCode.CREATE2;
        return new Request.Create(op, path, data, acl, mode.flag(), mode.hasTtl() ? ttlMillis : -1);
    }
}
