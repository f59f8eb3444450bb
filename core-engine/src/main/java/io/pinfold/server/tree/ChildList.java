package io.pinfold.server.tree;

import org.jspecify.annotations.Nullable;

/**
 * The children of a znode in the order of their creation, and the sums of its subtree. Only znodes that have or had children
 * have one. Confined to the owner of the {@link DataTree}.
 *
 * <p>It is a linked list through the children themselves: making and deleting one costs the same whether it has two siblings or a
 * million. The list is circular backwards only: the first child's {@code previousSibling} is the last child.
 *
 * <p>A removed child is its own {@code nextSibling}, and keeps its predecessor, so that a paused reader finds its position again.
 */
final class ChildList {
    @Nullable
    Znode first;

    int size;
    /** How many children there have ever been. */
    long created;
    /** The last transaction that created or deleted a child. */
    long pzxid;
    /** How many znodes there are below the parent, at any depth. */
    int descendants;
    /** What the data of these take. */
    long bytes;

    ChildList(long pzxid) {
        this.pzxid = pzxid;
    }

    @Nullable
    Znode last() {
        return first == null ? null : first.previousSibling;
    }

    void append(Znode child) {
        child.nextSibling = null;
        if (first == null) {
            first = child;
            child.previousSibling = child;
        } else {
            Znode last = requireLinked(first.previousSibling);
            last.nextSibling = child;
            child.previousSibling = last;
            first.previousSibling = child;
        }
        size++;
    }

    void remove(Znode child) {
        Znode before = requireLinked(child.previousSibling);
        Znode after = child.nextSibling;
        child.previousSibling = child == first ? null : before;
        child.nextSibling = child;
        if (child == first) {
            first = after;
        } else {
            before.nextSibling = after;
        }
        if (after != null) {
            after.previousSibling = before;
        } else if (first != null) {
            first.previousSibling = before;
        }
        size--;
    }

    private static Znode requireLinked(@Nullable Znode sibling) {
        if (sibling == null) {
            throw new IllegalStateException("A child is not linked to its siblings");
        }
        return sibling;
    }
}
