package io.pinfold.internal.lease;

import static java.util.Objects.requireNonNull;

import io.pinfold.framework.Codec;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a codec with the context class loader of the thread that passed it to a recipe. Libraries for serialization find
 * the application's classes through that loader, and Pinfold's shared threads do not have it. Immutable.
 *
 * @param <T> the type of the values
 */
public final class ApplicationCodec<T> implements Codec<T> {
    private final Codec<T> codec;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    /**
     * Binds a codec to the loader of the calling thread.
     *
     * @param codec the application's codec
     */
    public ApplicationCodec(Codec<T> codec) {
        this.codec = requireNonNull(codec, "codec");
    }

    @Override
    public byte[] encode(T value) {
        return withLoader(() -> codec.encode(value));
    }

    @Override
    public T decode(byte[] bytes) {
        return withLoader(() -> codec.decode(bytes));
    }

    private <R> R withLoader(Supplier<R> code) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        if (loader == null || seesApplication(previous)) {
            return code.get();
        }
        thread.setContextClassLoader(loader);
        try {
            return code.get();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    /** A caller such as a plugin keeps its own loader, which finds more classes. */
    private boolean seesApplication(@Nullable ClassLoader candidate) {
        return candidate != null && (candidate.equals(loader) || seesApplication(candidate.getParent()));
    }
}
