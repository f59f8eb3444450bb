package io.pinfold.shell;

import io.pinfold.PinfoldException;
import io.pinfold.internal.text.JavaAdvice;
import java.util.Objects;

/** What ZooKeeper's shell says when a server refuses something, because scripts look for it. Stateless. */
final class ErrorText {
    private ErrorText() {}

    static String of(PinfoldException e) {
        String path = e.path().orElse("");
        return switch (e.code()) {
            case NO_NODE -> "Node does not exist: " + path;
            case NO_CHILDREN_FOR_EPHEMERALS -> "Ephemerals cannot have children: " + path;
            case NODE_EXISTS -> "Node already exists: " + path;
            case NOT_EMPTY -> "Node not empty: " + path;
            case NOT_READ_ONLY -> "Not a read-only call: " + path;
            case INVALID_ACL -> "Acl is not valid : " + path;
            case NO_AUTH -> "Insufficient permission : " + path;
            case BAD_VERSION -> "version No is not valid : " + path;
            case RECONFIG_IN_PROGRESS ->
                "Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)";
            case NEW_CONFIG_NO_QUORUM ->
                "No quorum of new config is connected and up-to-date with the leader of last committed config - try"
                        + " invoking reconfiguration after new servers are connected and synced";
            case QUOTA_EXCEEDED -> "Quota has exceeded : " + path;
            default -> JavaAdvice.removeFrom(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        };
    }
}
