package io.pinfold.wire;

import io.pinfold.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The requests of clients, one record for each operation. Immutable, provided that callers do not change byte arrays
 * after passing them. Records with byte arrays compare them by identity.
 */
public sealed interface Request {

    /** {@return the operation} */
    OpCode opCode();

    /**
     * Appends the body of this request.
     *
     * @param out the destination
     */
    void write(JuteWriter out);

    /** {@return the znode, that of the first operation, or an empty text if there is none} */
    default String path() {
        return "";
    }

    /** A request without a body. */
    sealed interface Bare extends Request {
        @Override
        default void write(JuteWriter out) {
            // there is no body
        }
    }

    /** A request whose body is a path. */
    sealed interface OnPath extends Request {
        @Override
        String path();

        @Override
        default void write(JuteWriter out) {
            out.writeString(path());
        }
    }

    /** A read that can set a watch. */
    sealed interface Watching extends Request {
        @Override
        String path();

        /** {@return whether to set a watch} */
        boolean watch();

        @Override
        default void write(JuteWriter out) {
            out.writeString(path());
            out.writeBool(watch());
        }
    }

    /** A path and an expected version. */
    sealed interface Versioned extends Request {
        @Override
        String path();

        /** {@return the expected version of the data, or −1 for any} */
        int version();

        @Override
        default void write(JuteWriter out) {
            out.writeString(path());
            out.writeInt(version());
        }
    }

    /** A request that consists of other requests. */
    sealed interface Batch extends Request {
        /** {@return the operations, in order} */
        List<Request> ops();

        @Override
        default String path() {
            return ops().isEmpty() ? "" : ops().get(0).path();
        }

        @Override
        default void write(JuteWriter out) {
            MultiRequestCodec.write(out, ops());
        }
    }

    /**
     * Creates a znode.
     *
     * @param opCode one of the four create operations: it determines the form of the reply, and whether
     *     {@code ttlMillis} is part of the request
     * @param path the znode, or the start of its path if it is sequential
     * @param data the data
     * @param acl the access control list as received, possibly empty
     * @param flags the number of the create mode as received
     * @param ttlMillis the time to live; −1 for operations without one
     */
    record Create(OpCode opCode, String path, byte @Nullable [] data, List<Acl> acl, int flags, long ttlMillis)
            implements Request {
        /**
         * Copies the list.
         *
         * @param opCode one of the four create operations
         * @param path the znode
         * @param data the data
         * @param acl the access control list
         * @param flags the number of the create mode
         * @param ttlMillis the time to live
         */
        public Create {
            if (!opCode.isCreate()) {
                throw new IllegalArgumentException(opCode + " is not a create operation");
            }
            acl = List.copyOf(acl);
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(path);
            out.writeBuffer(data);
            ReplyFieldCodec.writeAcls(out, acl);
            out.writeInt(flags);
            if (opCode == OpCode.CREATE_TTL) {
                out.writeLong(ttlMillis);
            }
        }
    }

    /**
     * Deletes a znode.
     *
     * @param path the znode
     * @param version the expected version of the data, or −1
     */
    record Delete(String path, int version) implements Versioned {
        @Override
        public OpCode opCode() {
            return OpCode.DELETE;
        }
    }

    /**
     * Reads the metadata.
     *
     * @param path the znode
     * @param watch whether to set a watch, also if the znode does not exist
     */
    record Exists(String path, boolean watch) implements Watching {
        @Override
        public OpCode opCode() {
            return OpCode.EXISTS;
        }
    }

    /**
     * Reads data and metadata.
     *
     * @param path the znode
     * @param watch whether to set a watch
     */
    record GetData(String path, boolean watch) implements Watching {
        @Override
        public OpCode opCode() {
            return OpCode.GET_DATA;
        }
    }

    /**
     * Sets the data.
     *
     * @param path the znode
     * @param data the new data
     * @param version the expected version of the data, or −1
     */
    record SetData(String path, byte @Nullable [] data, int version) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.SET_DATA;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(path);
            out.writeBuffer(data);
            out.writeInt(version);
        }
    }

    /**
     * Reads the access control list.
     *
     * @param path the znode
     */
    record GetAcl(String path) implements OnPath {
        @Override
        public OpCode opCode() {
            return OpCode.GET_ACL;
        }
    }

    /**
     * Sets the access control list.
     *
     * @param path the znode
     * @param acl the access control list as received, possibly empty
     * @param version the expected version of the list (not of the data), or −1
     */
    record SetAcl(String path, List<Acl> acl, int version) implements Request {
        /**
         * Copies the list.
         *
         * @param path the znode
         * @param acl the access control list
         * @param version the expected version of the list (not of the data)
         */
        public SetAcl {
            acl = List.copyOf(acl);
        }

        @Override
        public OpCode opCode() {
            return OpCode.SET_ACL;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(path);
            ReplyFieldCodec.writeAcls(out, acl);
            out.writeInt(version);
        }
    }

    /**
     * Lists the children.
     *
     * @param path the znode
     * @param watch whether to set a watch on the list of children
     */
    record GetChildren(String path, boolean watch) implements Watching {
        @Override
        public OpCode opCode() {
            return OpCode.GET_CHILDREN;
        }
    }

    /**
     * Lists the children and reads the metadata.
     *
     * @param path the znode
     * @param watch whether to set a watch on the list of children
     * @param limit if positive, asks for at most this many consecutive children, in the order of their creation. This
     *     field and the next extend ZooKeeper's protocol, and are only sent then
     * @param last the name of the child at which they end; empty for the youngest child
     */
    record GetChildren2(String path, boolean watch, int limit, String last) implements Watching {
        /**
         * Asks for all children.
         *
         * @param path the znode
         * @param watch whether to set a watch on the list of children
         */
        public GetChildren2(String path, boolean watch) {
            this(path, watch, 0, "");
        }

        /** {@return whether it asks for only some children} */
        public boolean isPartial() {
            return limit > 0;
        }

        @Override
        public void write(JuteWriter out) {
            Watching.super.write(out);
            if (isPartial()) {
                out.writeInt(limit);
                out.writeString(last);
            }
        }

        @Override
        public OpCode opCode() {
            return OpCode.GET_CHILDREN2;
        }
    }

    /**
     * Waits until the server has caught up with the leader.
     *
     * @param path repeated in the reply, without other meaning
     */
    record Sync(String path) implements OnPath {
        @Override
        public OpCode opCode() {
            return OpCode.SYNC;
        }
    }

    /** Keeps the session alive. */
    record Ping() implements Bare {
        /** The shared instance. */
        public static final Ping INSTANCE = new Ping();

        @Override
        public OpCode opCode() {
            return OpCode.PING;
        }
    }

    /** Closes the session. */
    record CloseSession() implements Bare {
        /** The shared instance. */
        public static final CloseSession INSTANCE = new CloseSession();

        @Override
        public OpCode opCode() {
            return OpCode.CLOSE_SESSION;
        }
    }

    /** Lists the connection's identities. */
    record WhoAmI() implements Bare {
        /** The shared instance. */
        public static final WhoAmI INSTANCE = new WhoAmI();

        @Override
        public OpCode opCode() {
            return OpCode.WHO_AM_I;
        }
    }

    /**
     * Checks a version; allowed only inside a transaction.
     *
     * @param path the znode
     * @param version the expected version of the data, or −1 for "exists"
     */
    record Check(String path, int version) implements Versioned {
        @Override
        public OpCode opCode() {
            return OpCode.CHECK;
        }
    }

    /**
     * A transaction.
     *
     * @param ops the operations in order: only {@link Create}, {@link Delete}, {@link SetData} and {@link Check}; may
     *     be empty
     */
    record Multi(List<Request> ops) implements Batch {
        /**
         * Copies the list.
         *
         * @param ops the operations
         */
        public Multi {
            ops = MultiRequestCodec.copyOf(OpCode.MULTI, ops);
        }

        @Override
        public OpCode opCode() {
            return OpCode.MULTI;
        }
    }

    /**
     * A batch of reads.
     *
     * @param ops the reads in order: only {@link GetData} and {@link GetChildren}; may be empty
     */
    record MultiRead(List<Request> ops) implements Batch {
        /**
         * Copies the list.
         *
         * @param ops the reads
         */
        public MultiRead {
            ops = MultiRequestCodec.copyOf(OpCode.MULTI_READ, ops);
        }

        @Override
        public OpCode opCode() {
            return OpCode.MULTI_READ;
        }
    }

    /**
     * Changes the membership, either by the joining and leaving servers or by the whole new list.
     *
     * @param joining the servers that join, or null
     * @param leaving the ids of the servers that leave, or null
     * @param newMembers all servers, or null
     * @param fromConfig the expected version of the configuration, or −1
     */
    record Reconfig(
            @Nullable String joining,
            @Nullable String leaving,
            @Nullable String newMembers,
            long fromConfig) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.RECONFIG;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(joining);
            out.writeString(leaving);
            out.writeString(newMembers);
            out.writeLong(fromConfig);
        }
    }

    /**
     * Checks whether a watch exists.
     *
     * @param path the znode
     * @param type the number of the watch type as received
     */
    record CheckWatches(String path, int type) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.CHECK_WATCHES;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(path);
            out.writeInt(type);
        }
    }

    /**
     * Removes watches.
     *
     * @param path the znode
     * @param type the number of the watch type as received
     */
    record RemoveWatches(String path, int type) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.REMOVE_WATCHES;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(path);
            out.writeInt(type);
        }
    }

    /**
     * Sends credentials.
     *
     * @param type always 0
     * @param scheme the authentication scheme, which determines the format of {@code auth}
     * @param auth the credentials; secret
     */
    record Auth(int type, String scheme, byte[] auth) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.AUTH;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeInt(type);
            out.writeString(scheme);
            out.writeBuffer(auth);
        }
    }

    /**
     * One step of a SASL exchange.
     *
     * @param token the message of the mechanism; secret
     */
    record Sasl(byte[] token) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.SASL;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeBuffer(token);
        }
    }

    /**
     * Sets watches again on a new connection; the server sends the missed one-shot events at once.
     *
     * @param opCode {@code SET_WATCHES2}, or the older {@code SET_WATCHES}, which has no persistent watches
     * @param relativeZxid the last zxid that the client has seen; later changes were missed
     * @param data paths of watches on data
     * @param exist paths of watches on znodes that did not exist
     * @param child paths of watches on children
     * @param persistent paths of persistent watches
     * @param persistentRecursive paths of persistent watches on whole subtrees
     */
    record SetWatches(
            OpCode opCode,
            long relativeZxid,
            List<String> data,
            List<String> exist,
            List<String> child,
            List<String> persistent,
            List<String> persistentRecursive)
            implements Request {
        /**
         * Copies the lists.
         *
         * @param opCode the form of the request
         * @param relativeZxid the last zxid that the client has seen
         * @param data paths of watches on data
         * @param exist paths of watches on znodes that did not exist
         * @param child paths of watches on children
         * @param persistent paths of persistent watches
         * @param persistentRecursive paths of persistent watches on whole subtrees
         */
        public SetWatches {
            data = List.copyOf(data);
            exist = List.copyOf(exist);
            child = List.copyOf(child);
            persistent = List.copyOf(persistent);
            persistentRecursive = List.copyOf(persistentRecursive);
        }

        /**
         * Creates a request in the older form, which has no persistent watches.
         *
         * @param relativeZxid the last zxid that the client has seen
         * @param data paths of watches on data
         * @param exist paths of watches on znodes that did not exist
         * @param child paths of watches on children
         */
        public SetWatches(long relativeZxid, List<String> data, List<String> exist, List<String> child) {
            this(OpCode.SET_WATCHES, relativeZxid, data, exist, child, List.of(), List.of());
        }

        @Override
        public void write(JuteWriter out) {
            out.writeLong(relativeZxid);
            ReplyFieldCodec.writeStrings(out, data);
            ReplyFieldCodec.writeStrings(out, exist);
            ReplyFieldCodec.writeStrings(out, child);
            if (opCode == OpCode.SET_WATCHES2) {
                ReplyFieldCodec.writeStrings(out, persistent);
                ReplyFieldCodec.writeStrings(out, persistentRecursive);
            }
        }
    }

    /**
     * Lists the session's ephemeral znodes.
     *
     * @param prefix the start of their paths; empty for all
     */
    record GetEphemerals(String prefix) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.GET_EPHEMERALS;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(prefix);
        }
    }

    /**
     * Counts all descendants.
     *
     * @param path the znode
     */
    record GetAllChildrenNumber(String path) implements OnPath {
        @Override
        public OpCode opCode() {
            return OpCode.GET_ALL_CHILDREN_NUMBER;
        }
    }

    /**
     * Adds a persistent watch.
     *
     * @param path the znode
     * @param mode the number of the watch mode as received
     */
    record AddWatch(String path, int mode) implements Request {
        @Override
        public OpCode opCode() {
            return OpCode.ADD_WATCH;
        }

        @Override
        public void write(JuteWriter out) {
            out.writeString(path);
            out.writeInt(mode);
        }
    }
}
