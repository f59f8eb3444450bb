package io.pinfold.config;

import io.pinfold.client.RecipeClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.NodeChange;
import io.pinfold.framework.TreeChange;
import io.pinfold.framework.WatchedTree;
import io.pinfold.internal.ListenerHandle;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Calls a listener for each change of a configuration, beginning with the content before the first contact with a
 * server. Confined to {@code calls}, except for closing.
 */
final class ChangeNotifier {
    private final KeyPaths keys;
    private final Consumer<ConfigChange> listener;
    private final ListenerHandle calls;
    private final Subscription changes;

    private final ConfigSnapshot atFirst;
    private ConfigSnapshot reported;
    private boolean begun;
    /** Whether the listener's last snapshot was exact. */
    private boolean wasExact;

    private boolean live;

    ChangeNotifier(
            RecipeClient client,
            KeyPaths keys,
            WatchedTree tree,
            ConfigSnapshot atFirst,
            Consumer<ConfigChange> listener) {
        this.keys = keys;
        this.listener = listener;
        this.atFirst = atFirst;
        this.calls = new ListenerHandle(client.runtime().callbackExecutor(), this::unsubscribe);
        this.reported = ConfigSnapshot.empty(keys);
        calls.execute(() -> {
            if (!atFirst.entries().isEmpty() && !tree.isKnown()) {
                report(ConfigChange.between(reported, atFirst));
            }
        });
        this.changes = tree.onChange(step -> calls.execute(() -> report(change(step))));
    }

    private ConfigChange change(TreeChange step) {
        ConfigSnapshot after = new ConfigSnapshot(keys, step.after(), atFirst);
        if (!live || reported.hasSaved()) {
            live = true;
            return ConfigChange.between(reported, after);
        }
        SortedSet<String> changed = new TreeSet<>();
        step.changes().stream().map(NodeChange::path).map(keys::key).forEach(changed::add);
        return new ConfigChange(reported, after, changed);
    }

    private void report(ConfigChange change) {
        reported = change.after();
        if (!change.keys().isEmpty() || !begun || reported.exact() && !wasExact) {
            begun = true;
            wasExact = reported.exact();
            listener.accept(change);
        }
    }

    Subscription subscription() {
        return calls;
    }

    private void unsubscribe() {
        changes.close();
    }
}
