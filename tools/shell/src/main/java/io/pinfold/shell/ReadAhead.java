package io.pinfold.shell;

import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.Blocking;
import io.pinfold.client.Children;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Failures;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * The reads of a {@link SubtreeWalk}. It can read the next subtrees side by side, so that the walk waits for each level instead of each
 * parent. A reply is forgotten when it is taken, and a failure is reported only then. Confined to one thread.
 */
final class ReadAhead {
    private static final int MAX_ZNODES = 5_000;

    private final PinfoldClient client;
    private final SubtreeWalk.Visitor visitor;
    private final Map<String, CompletableFuture<Optional<Stat>>> stats = new HashMap<>();
    private final Map<String, CompletableFuture<Children>> listings = new HashMap<>();

    ReadAhead(PinfoldClient client, SubtreeWalk.Visitor visitor) {
        this.client = client;
        this.visitor = visitor;
    }

    CompletableFuture<Optional<Stat>> takeStat(String path) {
        CompletableFuture<Optional<Stat>> read = stats.remove(path);
        return read == null ? visitor.stat(client, path) : read;
    }

    List<String> takeChildren(String path) throws InterruptedException {
        CompletableFuture<Children> read = listings.remove(path);
        return read == null ? client.children(path) : await(read).names();
    }

    boolean hasChildrenOf(String path) {
        return listings.containsKey(path);
    }

    /**
     * Reads a limited number of znodes below the given ones.
     *
     * @param tops the metadata by path, in the order of the walk
     */
    void readBelow(Map<String, CompletableFuture<Optional<Stat>>> tops, int levels) throws InterruptedException {
        int room = MAX_ZNODES;
        Map<String, CompletableFuture<Optional<Stat>>> level = tops;
        for (int depth = 0; depth < levels && !level.isEmpty(); depth++) {
            Map<String, CompletableFuture<List<String>>> parents = new LinkedHashMap<>();
            for (Map.Entry<String, CompletableFuture<Optional<Stat>>> znode : level.entrySet()) {
                int count = await(znode.getValue().exceptionally(failure -> Optional.empty()))
                        .map(Stat::numChildren)
                        .orElse(0);
                if (count > room) {
                    break;
                }
                if (count > 0) {
                    room -= count;
                    CompletableFuture<Children> listing = client.async().children(znode.getKey(), null);
                    listings.put(znode.getKey(), listing);
                    parents.put(
                            znode.getKey(), listing.thenApply(Children::names).exceptionally(failure -> List.of()));
                }
            }
            level = new LinkedHashMap<>();
            for (Map.Entry<String, CompletableFuture<List<String>>> parent : parents.entrySet()) {
                for (String name : await(parent.getValue()).stream().sorted().toList()) {
                    String child = ZnodePath.child(parent.getKey(), name);
                    level.put(child, visitor.stat(client, child));
                }
            }
            stats.putAll(level);
        }
    }

    static <T> T await(CompletableFuture<T> read) throws InterruptedException {
        try {
            return Blocking.get(read);
        } catch (ExecutionException e) {
            throw Failures.rethrown(e);
        }
    }
}
