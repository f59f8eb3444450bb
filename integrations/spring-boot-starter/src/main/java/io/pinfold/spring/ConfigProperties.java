package io.pinfold.spring;

import io.pinfold.config.ConfigChange;
import io.pinfold.config.ConfigEntry;
import io.pinfold.config.ConfigSnapshot;
import io.pinfold.config.ConfigTree;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.EnumerablePropertySource;

/**
 * The keys of a configuration as properties: {@code pool/size} is {@code pool.size}. A key without data is none. Follows the
 * configuration. Thread-safe.
 */
final class ConfigProperties extends EnumerablePropertySource<ConfigTree> {
    static final String NAME = "pinfold";

    private final List<Consumer<List<String>>> listeners = new CopyOnWriteArrayList<>();
    private final ClientTls tls;
    private final Map<String, String> atStart;
    private volatile Map<String, String> properties;
    /** Keeps the properties from changing while they are being applied and judged. Guards the fields below. */
    private final Lock lock = new ReentrantLock();

    private ConfigSnapshot snapshot;
    private BooleanSupplier isAccepted = () -> false;

    ConfigProperties(ConfigTree tree, ClientTls tls) {
        super(NAME, tree);
        this.tls = tls;
        this.snapshot = tree.snapshot();
        this.atStart = propertiesOf(snapshot);
        this.properties = atStart;
        tree.onChange(this::update);
    }

    /** {@return the TLS settings of the configuration's own client} */
    ClientTls tls() {
        return tls;
    }

    /** Calls a listener with the names of changed properties, beginning with those that have changed since the start. */
    void onUpdate(Consumer<List<String>> listener) {
        locked(() -> {
            listeners.add(listener);
            listener.accept(differences(atStart, properties));
        });
    }

    /** Saves the present and each later configuration as the last good one, if a condition is true after the listeners. */
    void acceptWhile(BooleanSupplier condition) {
        locked(() -> {
            isAccepted = condition;
            saveIfAccepted();
        });
    }

    private void saveIfAccepted() {
        if (isAccepted.getAsBoolean()) {
            getSource().accept(snapshot);
        }
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private static List<String> differences(Map<String, String> before, Map<String, String> now) {
        return Stream.concat(before.keySet().stream(), now.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(before.get(name), now.get(name)))
                .toList();
    }

    private void update(ConfigChange change) {
        List<String> names =
                change.keys().stream().map(ConfigProperties::nameOf).toList();
        locked(() -> {
            snapshot = change.after();
            properties = propertiesOf(snapshot);
            listeners.forEach(each -> each.accept(names));
            saveIfAccepted();
        });
    }

    private static Map<String, String> propertiesOf(ConfigSnapshot snapshot) {
        return snapshot.entries().stream()
                .filter(entry -> entry.data().length > 0)
                .collect(Collectors.toUnmodifiableMap(
                        entry -> nameOf(entry.key()), ConfigProperties::text, (first, second) -> first));
    }

    private static String text(ConfigEntry entry) {
        return new String(entry.data(), StandardCharsets.UTF_8);
    }

    private static String nameOf(String key) {
        return key.replace('/', '.');
    }

    @Override
    public String[] getPropertyNames() {
        return properties.keySet().toArray(String[]::new);
    }

    @Override
    public @Nullable Object getProperty(String name) {
        return properties.get(name);
    }
}
