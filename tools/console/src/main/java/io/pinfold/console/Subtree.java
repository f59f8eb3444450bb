package io.pinfold.console;

import io.pinfold.NoNodeException;
import io.pinfold.console.monitor.Scan;
import io.pinfold.console.monitor.TreeCursor;
import io.pinfold.server.engine.EngineView;
import io.pinfold.server.tree.Znode;
import io.pinfold.server.tree.ZnodeState;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks through everything below a path, in steps that do not hold up the node loop. Stateless but for whom it asks. */
record Subtree(MemberQueries queries) {
    /** So many znodes can be deleted at once, and downloaded before. */
    static final int MOST_COPIED = 1_000;

    /** A download takes several times the size of the copy while it is encoded. */
    private static final long MAX_BYTES = Math.min(1 << 24, Runtime.getRuntime().maxMemory() / 64);

    /** A search for znodes by a part of their name, or by the end of their path. Used by one thread at a time. */
    static final class Search implements Scan {
        private final Viewer viewer;
        private final String top;
        private final String text;
        private final int maxPaths;
        private final List<String> paths = new ArrayList<>();
        private @Nullable TreeCursor cursor;
        private int hidden;
        private boolean hasSkipped;

        private Search(Viewer viewer, Query query, int maxPaths) {
            this.viewer = viewer;
            this.top = query.path();
            this.text = query.searchText("text").replaceFirst("(?<=.)/$", "");
            this.maxPaths = maxPaths;
        }

        @Override
        public boolean step(EngineView view) {
            if (cursor == null) {
                Znode node = viewer.read(view, top); // "nothing found" would be wrong if nobody could look
                cursor = new TreeCursor(node);
                match(node);
            }
            Znode node = cursor.next();
            if (node == null) {
                return false;
            }
            if (!viewer.mayRead(node.acl())) {
                hidden++;
            } else if (cursor.enter()) {
                match(node);
            } else {
                hasSkipped = true;
            }
            return paths.size() <= maxPaths;
        }

        private void match(Znode node) {
            String subject = (text.contains("/") ? node.path() : node.name()).toLowerCase(Locale.ROOT);
            int at = subject.lastIndexOf(text);
            if (at >= 0 && at + text.length() > subject.lastIndexOf('/')) { // otherwise an ancestor is the match
                paths.add(node.path());
            }
        }

        /** {@return the paths that were found, in alphabetical order} */
        List<String> paths() {
            return paths.stream().limit(maxPaths).sorted().toList();
        }

        /** {@return why paths may be missing} */
        List<String> gaps() {
            List<String> gaps = new ArrayList<>();
            if (paths.size() > maxPaths) {
                gaps.add("there are more than " + maxPaths);
            }
            if (hidden > 0) {
                gaps.add("you may not read " + hidden + " of the znodes, nor what is below them");
            }
            if (hasSkipped) {
                gaps.add("paths of more than " + TreeCursor.MAX_PATH_BYTES + " bytes are not searched");
            }
            return gaps;
        }
    }

    /** {@return a znode and all below it, parents first; fails if the viewer may not read all of them} */
    CompletableFuture<List<ZnodeState>> copy(Viewer viewer, String top) {
        List<ZnodeState> copies = new ArrayList<>();
        long[] bytes = {0};
        Consumer<Znode> add = node -> {
            if (!viewer.mayRead(node.acl())) {
                throw new NoNodeException(top, "you may not read a znode below it");
            }
            String path = node.path();
            bytes[0] += path.length() + node.dataLength();
            if (copies.size() + node.descendants() >= MOST_COPIED || bytes[0] > MAX_BYTES) {
                throw new IllegalArgumentException(top + " has more than " + MOST_COPIED + " znodes or "
                        + (MAX_BYTES >> 10) + " KiB; choose a smaller subtree");
            }
            copies.add(ZnodeState.of(node));
        };
        return queries.ask(view -> {
                    Znode node = viewer.read(view, top);
                    add.accept(node);
                    return new TreeCursor(node);
                })
                .thenCompose(cursor -> queries.run(view -> {
                    Znode node = cursor.next();
                    if (node != null) {
                        add.accept(node);
                        cursor.enter(Integer.MAX_VALUE);
                    }
                    return node != null;
                }))
                .thenApply(done -> copies);
    }

    /** {@return a text that is another one if a znode came, went or changed} */
    static String state(List<ZnodeState> copies) {
        return digest(copies.stream()
                .map(copy -> copy.path()
                        + '\n'
                        + copy.czxid()
                        + ' '
                        + copy.mzxid()
                        + ' '
                        + copy.aversion()
                        + ' '
                        + copy.childrenCreated()
                        + '\n'));
    }

    /** {@return a digest of some lines, whatever their order} */
    static String digest(Stream<String> lines) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            lines.sorted().forEach(line -> digest.update(line.getBytes(StandardCharsets.UTF_8)));
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** {@return a finished search} It stops early when nobody waits for it any more. */
    CompletableFuture<Search> find(Viewer viewer, Query query, int maxPaths) {
        Search search = new Search(viewer, query, maxPaths);
        return queries.run(search, query.isWanted()).thenApply(done -> search);
    }
}
