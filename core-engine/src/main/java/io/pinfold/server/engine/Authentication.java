package io.pinfold.server.engine;

import io.pinfold.AuthId;
import io.pinfold.ErrorCode;
import io.pinfold.server.tree.AccessControl;
import io.pinfold.wire.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the credentials of clients. Each connection has its own identities; more credentials add to them, and wrong ones close
 * the connection. The answers carry no zxid, because they do not depend on the state. Confined to the node loop.
 */
final class Authentication {
    /** How many identities one connection may have; each check of a protected znode compares them. */
    static final int MOST_IDENTITIES = 64;

    private static final int LONGEST_IDENTITY = 1024;

    private final Policy.Login rules;
    private final ReplyBuffer replies;
    private final Audit audit;
    private long refused;

    Authentication(Policy.Login rules, ReplyBuffer replies, Audit audit) {
        this.audit = audit;
        this.rules = rules;
        this.replies = replies;
    }

    /** Checks credentials. Valid ones apply to all later requests of the connection. */
    ErrorCode check(Connection connection, Request request) {
        ErrorCode code = ErrorCode.OK;
        if (request instanceof Request.Auth auth) {
            code = switch (auth.scheme()) {
                case "digest" -> digest(connection, auth.auth());
                case "ip", "x509" -> // every connection has its address and its certificate already
                    hasOneOf(connection, Set.of(auth.scheme())) ? ErrorCode.OK : ErrorCode.AUTH_FAILED;
                case "ensemble" -> ensemble(connection, auth.auth());
                default -> ErrorCode.AUTH_FAILED;
            };
            audit.proof(connection, auth.scheme(), code == ErrorCode.OK);
        }
        connection.refused |= code != ErrorCode.OK;
        refused += code == ErrorCode.OK ? 0 : 1;
        return code;
    }

    private static boolean hasOneOf(Connection connection, Set<String> schemes) {
        return connection.identities.stream().anyMatch(id -> schemes.contains(id.scheme()));
    }

    /** {@return whether the client has authenticated as this server requires} */
    boolean isEnough(Connection connection) {
        return rules.requiredSchemes().isEmpty() || hasOneOf(connection, rules.requiredSchemes());
    }

    /**
     * Closes the connection of a client that wants another ensemble. An answer would keep the client from trying other servers.
     */
    private ErrorCode ensemble(Connection connection, byte[] name) {
        if (rules.ensembleNames().isEmpty()) {
            return rules.acceptsAnyEnsemble() ? ErrorCode.OK : ErrorCode.AUTH_FAILED;
        }
        if (name.length > 0 && !rules.ensembleNames().contains(new String(name, StandardCharsets.UTF_8))) {
            replies.close(connection, "the client wants another ensemble than " + rules.ensembleNames());
            return ErrorCode.AUTH_FAILED;
        }
        return ErrorCode.OK;
    }

    /** Any {@code user:password} makes an identity: an unknown one appears in no access list. */
    private ErrorCode digest(Connection connection, byte[] credentials) {
        AuthId id = rules.digestOf(credentials);
        if (id == null) {
            return ErrorCode.AUTH_FAILED;
        }
        boolean added =
                (!rules.isSuper(id) || add(connection, new AuthId(AccessControl.SUPER, ""))) && add(connection, id);
        return added ? ErrorCode.OK : ErrorCode.AUTH_FAILED;
    }

    private static boolean add(Connection connection, AuthId id) {
        if (connection.identities.contains(id)) {
            return true;
        }
        if (connection.identities.size() >= MOST_IDENTITIES || id.id().length() > LONGEST_IDENTITY) {
            return false;
        }
        List<AuthId> more = new ArrayList<>(connection.identities);
        more.add(id);
        connection.identities = List.copyOf(more);
        connection.reportMemory();
        return true;
    }

    /** {@return how many credentials were refused} */
    long refused() {
        return refused;
    }

    /** Answers credentials that were checked. */
    void answer(Connection connection, int xid, @Nullable Request request, ErrorCode code) {
        if (!connection.isOpen()) {
            return;
        }
        if (request instanceof Request.Sasl sasl) {
            answerLogin(connection, xid, sasl);
            return;
        }
        replies.reply(connection, xid, 0, code);
        if (code != ErrorCode.OK) {
            replies.close(connection, "the client's credentials were refused");
        }
    }

    /** Takes the next step of a SASL login; a failure closes the connection. */
    private void answerLogin(Connection connection, int xid, Request.Sasl request) {
        SaslStep step = connection.link.sasl(request.token());
        boolean added = step.proven().stream().allMatch(id -> add(connection, id));
        boolean failed = step.failed() || !added;
        connection.refused |= failed;
        if (failed || !step.proven().isEmpty()) {
            audit.proof(connection, "sasl", !failed);
        }
        ErrorCode refusal = rules.requiredSchemes().contains("sasl")
                ? ErrorCode.SESSION_CLOSED_REQUIRE_AUTH
                : ErrorCode.AUTH_FAILED;
        int mark = replies.beginFrame(connection, xid, 0, failed ? refusal.number() : 0);
        connection.out.writeBuffer(failed ? null : step.token());
        connection.out.endFrame(mark);
        if (failed) {
            refused++;
            replies.close(connection, "the client's SASL login failed");
        }
    }

    /** The client's identities without hashes of passwords. */
    static List<AuthId> shown(List<AuthId> identities) {
        List<AuthId> shown = new ArrayList<>(identities.size());
        for (AuthId id : identities) {
            int colon = id.scheme().equals("digest") ? id.id().indexOf(':') : -1;
            shown.add(colon < 0 ? id : new AuthId(id.scheme(), id.id().substring(0, colon)));
        }
        return shown;
    }
}
