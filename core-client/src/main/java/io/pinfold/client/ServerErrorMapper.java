package io.pinfold.client;

import io.pinfold.ErrorCode;
import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.NotEmptyException;
import io.pinfold.PinfoldException;
import io.pinfold.ZnodePath;
import io.pinfold.wire.OpCode;

/**
 * Maps a server's error code to an exception. The same code may concern the znode or its parent, depending on the
 * request. Stateless.
 */
final class ServerErrorMapper {
    private ServerErrorMapper() {}

    /**
     * {@return the exception for a request that a server refused}
     *
     * @param op the kind of request
     * @param code the server's answer
     * @param path the znode, with the user's path
     */
    static PinfoldException of(OpCode op, ErrorCode code, String path) {
        if (code == ErrorCode.NO_NODE && op.isCreate()) {
            return new NoNodeException(
                    path,
                    "The znode " + path + " cannot be created: its parent " + ZnodePath.parent(path)
                            + " does not exist. Create that first, or use CreateOptions.withParents()");
        }
        if (code == ErrorCode.NOT_EMPTY) {
            return new NotEmptyException(
                    path, "The znode " + path + " has children. Delete them first, or delete recursively");
        }
        if (code == ErrorCode.NO_AUTH) {
            return new NoAuthException(
                    path,
                    "The client has no permission to " + permission(op, path)
                            + ". Its identities come from addAuth, SASL and its certificate; whoAmI() lists them");
        }
        return PinfoldException.of(code, path);
    }

    private static String permission(OpCode op, String path) {
        if (op.isCreate()) {
            return "create " + path + ": that requires CREATE on its parent " + ZnodePath.parent(path);
        }
        return switch (op) {
            case DELETE -> "delete " + path + ": that requires DELETE on its parent " + ZnodePath.parent(path);
            case SET_DATA -> "change " + path + ": that requires WRITE";
            case SET_ACL -> "change the access control of " + path + ": that requires ADMIN";
            case GET_DATA, GET_CHILDREN, GET_CHILDREN2 -> "read " + path + ": that requires READ";
            default -> "do this on " + path;
        };
    }
}
