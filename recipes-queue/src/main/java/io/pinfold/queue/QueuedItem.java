package io.pinfold.queue;

import io.pinfold.framework.Codec;
import io.pinfold.queue.format.RetryNote;
import io.pinfold.queue.format.StoredItem;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/**
 * An item as {@link WorkQueue#list()} has found it, without a claim. Not thread-safe.
 *
 * @param <T> the type of the item
 * @since 2.0.0
 */
public final class QueuedItem<T> {
    private final StoredItem stored;
    private final Codec<T> codec;

    QueuedItem(StoredItem stored, Codec<T> codec) {
        this.stored = stored;
        this.codec = codec;
    }

    /** {@return the ID, which {@link WorkQueue#cancel} accepts} */
    public String id() {
        return stored.name().id();
    }

    /** {@return the item} Each call decodes it, and throws the codec's exception if that fails. */
    public T item() {
        ByteBuffer payload = stored.payload();
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        return codec.decode(bytes);
    }

    /** {@return the key with which the item was put, if it has one} */
    public Optional<String> key() {
        return stored.key();
    }

    /** {@return the priority; smaller numbers come first} */
    public int priority() {
        return stored.name().priority();
    }

    /** {@return whether a consumer holds the item} */
    public boolean isHeld() {
        return stored.isHeld();
    }

    /** {@return when the item was put, or became a dead letter, by the leader's clock} */
    public Instant putAt() {
        return Instant.ofEpochMilli(stored.putMillis());
    }

    /** {@return when its delay or its stored retry delay ends or has ended; {@link #putAt()} if it has had neither} */
    public Instant dueAt() {
        return Instant.ofEpochMilli(Math.max(stored.name().due(), stored.putMillis()));
    }

    /** {@return why the item is a dead letter, or the beginning of the exception that was stored with its retry delay} */
    public Optional<String> reason() {
        return Optional.of(stored.retry().map(RetryNote::errorText).orElseGet(stored::reason))
                .filter(text -> !text.isEmpty());
    }

    @Override
    public String toString() {
        return "QueuedItem[" + id() + ']';
    }
}
