package io.pinfold.cli;

import io.pinfold.ErrorCode;
import io.pinfold.Stat;
import io.pinfold.client.Node;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the keys for one attempt of {@code pinfold publish}. The search of {@code --prune} needs their metadata and the plan needs their
 * values, and one read serves both. Confined to the thread that runs the command.
 */
final class KeyReads {
    private final PinfoldClient client;
    private final Map<String, CompletableFuture<Optional<Node>>> kept = new HashMap<>();

    KeyReads(PinfoldClient client) {
        this.client = client;
    }

    /** {@return the metadata of a znode, whose value is kept for {@link #take}} */
    CompletableFuture<Optional<Stat>> statAndKeep(String path) {
        return kept.computeIfAbsent(path, this::read).thenApply(node -> node.map(Node::stat));
    }

    /** {@return a znode, which is read now unless it was kept} */
    CompletableFuture<Optional<Node>> take(String path) {
        CompletableFuture<Optional<Node>> node = kept.remove(path);
        return node == null ? read(path) : node;
    }

    private CompletableFuture<Optional<Node>> read(String path) {
        return Failures.ifRefused(
                client.async().get(path, null).thenApply(Optional::of), ErrorCode.NO_NODE, Optional.empty());
    }
}
