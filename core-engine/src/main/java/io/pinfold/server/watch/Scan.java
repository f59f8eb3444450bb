package io.pinfold.server.watch;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Visits one element of a linked list in each call, and returns whether there are more. The list may change between two calls, because
 * a removed element still leads to its successor. Confined to the node loop.
 */
final class Scan<T> implements BooleanSupplier {
    private final Function<T, @Nullable T> successor;
    private final Consumer<T> visitor;
    private @Nullable T next;

    Scan(@Nullable T first, Function<T, @Nullable T> successor, Consumer<T> visitor) {
        this.next = first;
        this.successor = successor;
        this.visitor = visitor;
    }

    @Override
    public boolean getAsBoolean() {
        T current = next;
        if (current != null) {
            next = successor.apply(current);
            visitor.accept(current);
        }
        return next != null;
    }
}
