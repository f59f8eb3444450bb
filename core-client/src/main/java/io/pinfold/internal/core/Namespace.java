package io.pinfold.internal.core;

import io.pinfold.ZnodePath;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The state that recipes share within one namespace of a client. All views of the client with the same root have the
 * same object, which a recipe gets from {@code runtime.shared(Namespace.class, Namespace::new)}. Thread-safe.
 *
 * <p>State that belongs to the session must be {@link #clientWide} and use {@link #absolute} paths, because different
 * namespaces can reach the same znode.
 */
public final class Namespace {
    /** The path of the root, relative to the client; empty for the client itself. */
    private final String prefix;

    private final Map<Class<?>, Object> state = new ConcurrentHashMap<>();
    private final Map<Class<?>, Object> clientState;
    private final WeakValues<String, Namespace> all;

    /** Creates the root namespace of a client. */
    public Namespace() {
        this("", new ConcurrentHashMap<>(), new WeakValues<>());
    }

    private Namespace(String prefix, Map<Class<?>, Object> clientState, WeakValues<String, Namespace> all) {
        this.prefix = prefix;
        this.clientState = clientState;
        this.all = all;
    }

    /**
     * {@return the namespace whose root is a znode of this one}
     *
     * @param path the znode
     */
    public Namespace below(String path) {
        return path.equals(ZnodePath.ROOT)
                ? this
                : all.get(prefix + path, () -> new Namespace(prefix + path, clientState, all));
    }

    /**
     * {@return this namespace's instance of a class}
     *
     * @param type the class
     * @param maker creates the instance on first use
     * @param <T> the type of the instance
     */
    public <T> T shared(Class<T> type, Supplier<T> maker) {
        return type.cast(type == Namespace.class ? this : state.computeIfAbsent(type, key -> maker.get()));
    }

    /**
     * {@return the instance of a class that all namespaces of the client share}
     *
     * @param type the class
     * @param maker creates the instance on first use
     * @param <T> the type of the instance
     */
    public <T> T clientWide(Class<T> type, Supplier<T> maker) {
        return type.cast(clientState.computeIfAbsent(type, key -> maker.get()));
    }

    /**
     * {@return the path as the client itself sees it}
     *
     * @param path a path in this namespace
     */
    public String absolute(String path) {
        return path.equals(ZnodePath.ROOT) && !prefix.isEmpty() ? prefix : prefix + path;
    }

    /**
     * {@return the path in this namespace, or empty if the znode is outside it}
     *
     * @param absolute a path as the client itself sees it
     */
    public Optional<String> relative(String absolute) {
        if (absolute.equals(prefix)) {
            return Optional.of(ZnodePath.ROOT);
        }
        return absolute.startsWith(prefix + '/') ? Optional.of(absolute.substring(prefix.length())) : Optional.empty();
    }
}
