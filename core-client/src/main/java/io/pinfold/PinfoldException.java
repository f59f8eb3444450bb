package io.pinfold;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all exceptions of Pinfold; unchecked, and sealed so that callers can distinguish the types.
 *
 * <p>Three types report lost connections: {@link ConnectionLostException} and {@link OperationTimeoutException} mean
 * that the call had no effect, {@link OutcomeUnknownException} means that it may have happened.
 */
public abstract sealed class PinfoldException extends RuntimeException
        permits AuthFailedException,
                BadArgumentsException,
                BadVersionException,
                ClientClosedException,
                ConnectionLostException,
                InvalidAclException,
                LeaseLostException,
                NoAuthException,
                NoChildrenForEphemeralsException,
                NoNodeException,
                NoWatcherException,
                NodeExistsException,
                NotEmptyException,
                OperationTimeoutException,
                OutcomeUnknownException,
                QuotaExceededException,
                ServerException,
                SessionExpiredException,
                TransactionFailedException,
                UnimplementedException {
    private static final long serialVersionUID = 1L;

    /** The server's error code, or the one that the client set. */
    private final ErrorCode code;
    /** The znode concerned, if any. */
    private final @Nullable String path;
    /** The call's history, set by the client when the call fails. */
    private volatile @Nullable CallHistory history;

    PinfoldException(ErrorCode code, @Nullable String path, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
        this.path = path;
    }

    /** {@return the protocol's error code} */
    public ErrorCode code() {
        return code;
    }

    /** {@return the znode of the call, if any} */
    public Optional<String> path() {
        return Optional.ofNullable(path);
    }

    /** {@return the call's history: its session, duration and number of failed attempts; empty if it was refused at once} */
    public final Optional<CallHistory> history() {
        return Optional.ofNullable(history);
    }

    /**
     * Adds the call's history. For clients, which know it only when they complete the call. Only the first history is
     * kept.
     *
     * @param fared the history
     */
    public final void note(CallHistory fared) {
        if (history == null) {
            history = fared;
        }
    }

    /**
     * {@return the exception for an error code of a server}
     *
     * @param code any code but {@link ErrorCode#OK}
     * @param path the znode of the call, or {@code null}
     */
    public static PinfoldException of(ErrorCode code, @Nullable String path) {
        String at = path == null ? "" : " " + path;
        String on = path == null ? "" : " on " + path;
        return switch (code) {
            case OK -> throw new IllegalArgumentException("OK is not an error");
            case NO_NODE -> new NoNodeException(path, "There is no znode" + at);
            case NODE_EXISTS -> new NodeExistsException(path, "The znode" + at + " already exists");
            case BAD_VERSION ->
                new BadVersionException(
                        path, "The znode" + at + " does not have the expected version: it has been changed");
            case NOT_EMPTY -> new NotEmptyException(path, "The znode" + at + " has children");
            case NO_CHILDREN_FOR_EPHEMERALS ->
                new NoChildrenForEphemeralsException(
                        path, "The parent of" + at + " is ephemeral and may not have children");
            case BAD_ARGUMENTS -> new BadArgumentsException(path, "The server refused an argument of the call" + on);
            case INVALID_ACL -> new InvalidAclException(path, "The access control list for" + at + " is invalid");
            case NO_AUTH ->
                new NoAuthException(path, "This connection's identities lack the permission for this call" + on);
            case AUTH_FAILED -> new AuthFailedException(path, "The server refused the credentials");
            case SESSION_EXPIRED -> new SessionExpiredException(path, "The session has expired");
            case NO_WATCHER -> new NoWatcherException(path, "There is no such watch" + on);
            case QUOTA_EXCEEDED -> new QuotaExceededException(path, "The call" + on + " exceeds a quota");
            case UNIMPLEMENTED -> new UnimplementedException(path, "The server does not support the call" + on);
            case OPERATION_TIMEOUT -> // ErrorCode.NO_ROOM
                new QuotaExceededException(
                        ErrorCode.NO_ROOM,
                        path,
                        "The server refused the call" + on
                                + ", because its disk is full or it has reached its data limit or another limit; nothing was changed");
            case REQUEST_TIMEOUT -> new OperationTimeoutException(path, "The call timed out");
            case NOT_READ_ONLY ->
                new ServerException(
                        code,
                        path,
                        "The server refused the call" + on
                                + ", because it has no quorum and answers only reads; nothing was changed");
            case SESSION_CLOSED_REQUIRE_AUTH ->
                new ServerException(
                        code,
                        path,
                        "The server refused the call" + on + ", because it serves only clients that have authenticated;"
                                + " log in, or use a certificate");
            case CONNECTION_LOSS -> new ConnectionLostException(path, "The connection is lost");
            default -> new ServerException(code, path, "The server answered the call" + on + " with " + code);
        };
    }
}
