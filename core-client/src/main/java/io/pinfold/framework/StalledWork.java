package io.pinfold.framework;

import io.pinfold.client.RecipeClient;
import java.time.Instant;
import java.util.List;

/**
 * Background work of a recipe that does not succeed at present, for health checks. The servers refuse it, for example
 * because a quota is full or a permission is missing, or the user's code throws exceptions. The recipe tries again until it
 * succeeds. Lost connections are not listed; the state of the session shows them. Immutable.
 *
 * @param path the path of the recipe
 * @param reason why the last attempt failed
 * @param since the time of the first failure, by this process's clock
 */
public record StalledWork(String path, String reason, Instant since) {
    /**
     * {@return the stalled work of all recipes of a client, the oldest first; empty if there is none} The list
     * includes the recipes of namespaces below the client's root, with paths as this client sees them. Does not block.
     *
     * @param client the client
     */
    public static List<StalledWork> of(RecipeClient client) {
        return BackgroundWork.stalledOf(client);
    }
}
