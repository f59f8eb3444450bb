package io.pinfold.shell;

import io.pinfold.NoAuthException;
import io.pinfold.NoNodeException;
import io.pinfold.Stat;
import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Goes through a subtree, depth first and sorted by name. It keeps the names beside the way to the present znode, and asks for
 * their metadata in pages, so that the size of the tree does not matter. What is created or deleted meanwhile may be met or
 * not. Confined to one thread.
 */
public final class SubtreeWalk {
    /** Learns what there is. */
    public interface Visitor {
        /** {@return the metadata of a znode below the top; empty if it is missing} A visitor may read its data with the same request. */
        default CompletableFuture<Optional<Stat>> stat(PinfoldClient client, String path) {
            return client.async().exists(path, null);
        }

        /** A znode exists. Its siblings are told next, and then what is below them. */
        default void found(String path) throws IOException {}

        /**
         * A znode comes before all that is below it.
         *
         * @param depth 0 for the top
         * @param isLast whether it is the last child of its parent
         * @return whether to go on below it
         */
        default boolean enter(String path, Stat stat, int depth, boolean isLast) throws IOException {
            return true;
        }

        /** A znode comes after all that is below it. */
        default void leave(String path) throws InterruptedException {}

        /** {@return down to which depth znodes may be read before their parents are entered} The visitor must enter all above it. */
        default int readAheadDepth() {
            return 0;
        }

        /** {@return whether to go on at all; asked now and then} */
        default boolean isWanted() {
            return true;
        }
    }

    private static final int PAGE = 500;

    private final PinfoldClient client;
    private final Visitor visitor;
    private final ReadAhead reads;
    private final Deque<Siblings> way = new ArrayDeque<>();

    /** Prepares a walk that tells a visitor what it finds. */
    public SubtreeWalk(PinfoldClient client, Visitor visitor) {
        this.client = client;
        this.visitor = visitor;
        this.reads = new ReadAhead(client, visitor);
    }

    /**
     * {@return 0, or 1 if a part could not be read}
     *
     * @param complaints gets a sentence for each part that could not be read
     * @throws NoNodeException if there is no such znode
     */
    public int from(String top, Consumer<String> complaints) throws IOException, InterruptedException {
        Stat stat = client.exists(top).orElseThrow(() -> new NoNodeException(top, "There is no znode " + top));
        int exitCode = 0;
        visitor.found(top);
        String path = top;
        boolean isLast = true;
        while (true) {
            boolean isEntered = visitor.enter(path, stat, way.size(), isLast) && stat.numChildren() > 0;
            if (isEntered) {
                try {
                    way.push(list(path));
                } catch (NoNodeException e) {
                    isEntered = false; // deleted meanwhile
                } catch (NoAuthException e) {
                    isEntered = false;
                    exitCode = 1;
                    complaints.accept("the children of " + path + " may not be read");
                }
            }
            if (!isEntered) {
                visitor.leave(path);
            }
            Stat next = null;
            while (next == null) {
                Siblings siblings = way.peek();
                if (siblings == null) {
                    return exitCode;
                }
                if (!siblings.hasNext()) {
                    way.pop();
                    visitor.leave(siblings.parent);
                } else if (siblings.isPageOver() && !visitor.isWanted()) {
                    return exitCode;
                } else {
                    next = siblings.next();
                    path = siblings.path();
                    isLast = !siblings.hasNext();
                }
            }
            stat = next;
        }
    }

    private Siblings list(String parent) throws IOException, InterruptedException {
        Siblings siblings = way.peek();
        int levels = visitor.readAheadDepth() - way.size();
        if (siblings != null && levels > 0 && !reads.hasChildrenOf(parent)) {
            reads.readBelow(siblings.restOfPage(), levels);
        }
        String[] names = reads.takeChildren(parent).toArray(String[]::new);
        Arrays.sort(names);
        for (String name : names) {
            visitor.found(ZnodePath.child(parent, name));
        }
        return new Siblings(parent, names);
    }

    /** The children of one znode, and the metadata of the next of them. */
    private final class Siblings {
        private final String parent;
        private final String[] names;
        private final List<CompletableFuture<Optional<Stat>>> page = new ArrayList<>();
        private int next;

        Siblings(String parent, String[] names) {
            this.parent = parent;
            this.names = names;
        }

        boolean hasNext() {
            return next < names.length;
        }

        boolean isPageOver() {
            return next % PAGE == 0;
        }

        String path() {
            return ZnodePath.child(parent, names[next - 1]);
        }

        /** {@return the metadata of the current child and of those after it on its page, by path} */
        Map<String, CompletableFuture<Optional<Stat>>> restOfPage() {
            Map<String, CompletableFuture<Optional<Stat>>> rest = new LinkedHashMap<>();
            int start = (next - 1) / PAGE * PAGE;
            for (int i = next - 1; i < start + page.size(); i++) {
                rest.put(ZnodePath.child(parent, names[i]), page.get(i - start));
            }
            return rest;
        }

        /** {@return the metadata of the next, or null if it was deleted meanwhile} */
        @Nullable
        Stat next() throws InterruptedException {
            if (isPageOver()) {
                page.clear();
                for (int i = next; i < Math.min(next + PAGE, names.length); i++) {
                    page.add(reads.takeStat(ZnodePath.child(parent, names[i])));
                }
            }
            return ReadAhead.await(page.get(next++ % PAGE)).orElse(null);
        }
    }
}
