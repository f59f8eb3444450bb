package io.pinfold.queue.format;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects the items of one key. An item has its key as a token in its name. A dead letter has it only in its envelope, because
 * dead letters do not wait for each other. Immutable.
 */
public final class KeyFilter {
    /** Selects all items. */
    public static final KeyFilter ALL = new KeyFilter(null, Item.NO_KEY, false);

    private final @Nullable String key;
    private final String token;
    private final boolean hasDeadLetters;

    private KeyFilter(@Nullable String key, String token, boolean hasDeadLetters) {
        this.key = key;
        this.token = token;
        this.hasDeadLetters = hasDeadLetters;
    }

    /**
     * {@return a filter for the items at a path}
     *
     * @param queue the path of a queue, or of its dead letters
     * @param key the key; null selects all items
     */
    public static KeyFilter of(String queue, @Nullable String key) {
        return key == null ? ALL : new KeyFilter(key, KeyToken.of(key), QueueNames.isNamedLikeDeadLetters(queue));
    }

    /** {@return whether an item is selected, or could be by its data} */
    public boolean mayMatch(Item name) {
        return key == null || name.keyToken().equals(token) || needsData(name);
    }

    /** {@return whether only the data of an item tells whether it is selected} */
    public boolean needsData(Item name) {
        return hasDeadLetters && !name.hasKey();
    }

    /** {@return whether an item is selected} */
    public boolean matches(StoredItem item) {
        return needsData(item.name()) ? item.key().equals(Optional.ofNullable(key)) : mayMatch(item.name());
    }
}
