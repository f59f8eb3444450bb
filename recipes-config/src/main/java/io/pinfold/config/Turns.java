package io.pinfold.config;

import io.pinfold.CreateMode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.ClientRuntime;
import io.pinfold.client.CreateOptions;
import io.pinfold.internal.Timers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Gives a writer its turn that keeps losing against faster ones: it creates an ephemeral znode below the value. The
 * others notice it in the metadata that their own changes return, and pause until the znode is gone.
 *
 * <p>Confined to its writer.
 */
final class Turns {
    private static final String NAME = "_pinfold-turn-";
    private static final int COUNTER_DIGITS = 10;
    private static final Duration LOOK_EVERY = Duration.ofMillis(5);
    /** The number of checks before a writer continues anyway, because the requester may have lost its connection. */
    private static final int MOST_LOOKS = 100;

    private final AsyncClient async;
    private final ClientRuntime runtime;
    private final String path;
    private @Nullable CompletableFuture<String> own;
    private int seenChildren = -1;

    Turns(AsyncClient async, ClientRuntime runtime, String path) {
        this.async = async;
        this.runtime = runtime;
        this.path = path;
    }

    void ask() {
        if (own == null) {
            CreateOptions options = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);
            own = async.create(ZnodePath.child(path, NAME), new byte[0], options.withGuard())
                    .thenApply(made -> made.path());
        }
    }

    /** The change that requested the turn is done. */
    void end() {
        if (own != null) {
            own.thenAccept(async::deleteGuaranteed);
            own = null;
        }
    }

    /**
     * {@return a future that completes when no other writer requests a turn} Costs nothing unless the children of the
     * value changed.
     */
    CompletableFuture<Void> giveWay(int childrenVersion) {
        if (childrenVersion == seenChildren) {
            return CompletableFuture.completedFuture(null);
        }
        seenChildren = childrenVersion;
        return giveWay(MOST_LOOKS, "");
    }

    private CompletableFuture<Void> giveWay(int looks, String last) {
        return async.children(path, null)
                .thenApply(children -> children.names().stream()
                        .filter(name ->
                                name.startsWith(NAME, Math.max(0, name.length() - NAME.length() - COUNTER_DIGITS)))
                        .min((one, other) -> number(one).compareTo(number(other)))
                        .orElse(""))
                .exceptionally(failure -> "")
                .thenCompose(first -> {
                    int left = first.equals(last) ? looks - 1 : MOST_LOOKS;
                    if (first.isEmpty() || left == 0) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return Timers.delay(runtime, LOOK_EVERY).thenCompose(over -> giveWay(left, first));
                });
    }

    private static String number(String name) {
        return name.substring(name.length() - COUNTER_DIGITS);
    }
}
