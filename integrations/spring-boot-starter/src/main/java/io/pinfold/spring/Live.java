package io.pinfold.spring;

import io.pinfold.client.Subscription;
import java.util.function.BiConsumer;
import org.springframework.context.ApplicationContext;

/**
 * The current settings of a {@code @ConfigurationProperties} bean. A change of the live configuration replaces them as a
 * whole, so a request that calls {@link #get} once sees values that belong together.
 *
 * <pre>{@code @Bean
 * Live<Shop> liveShop(ApplicationContext context) {
 *     return Live.follow(context, Shop.class);
 * }}</pre>
 *
 * <p><b>Snapshots.</b> Each snapshot is the bean that a restart would create. Spring runs its constructor or {@code @Bean}
 * method, injection, binding, validation and init methods once in {@code follow}, and once for each change. A snapshot is
 * not registered as a bean, and Pinfold never modifies it. Beans that were injected into it are shared, so that promise does
 * not cover settings that are bound into those beans. The ordinary bean behaves as it does without {@code Live}.
 *
 * <p><b>Changes.</b> A snapshot is built when a znode below the bean's prefix is written or deleted, or one to which its
 * settings refer. Neither a {@code @Value} field nor a change of another property source triggers that. The snapshot is
 * published only if the resolved text of a bound setting differs; {@code equals} is not used. A transaction yields at most
 * one snapshot, and rapid transactions may be combined. Every snapshot but the first waits while the configuration is
 * {@linkplain io.pinfold.config.ConfigSnapshot#isTorn() torn}.
 *
 * <p><b>Random values.</b> A setting such as {@code ${random.uuid}} keeps the value that the ordinary bean drew, until the
 * rest of its text changes. A value is drawn again for each snapshot if the class draws it itself, or if it chooses another
 * property, as in {@code ${hosts.${random.int(2)}}}.
 *
 * <p><b>Failures.</b> If a snapshot cannot be created, the previous one stays, {@code config-rejected} is logged, health is
 * {@code UNKNOWN}, and the last-good file is held back. Other beans still take the change. If the cause was not one of the
 * bean's settings, such as a missing file, remove the cause and write one of the settings again.
 *
 * <p>Thread-safe.
 *
 * @param <T> the class of the settings, preferably a record
 * @since 1.0.0
 */
public interface Live<T> {
    /** {@return the last valid snapshot, which the caller must not modify} Never blocks or throws. */
    T get();

    /**
     * Calls a listener with the old and the new snapshot after each later change, once all beans and snapshots have been
     * updated. Calls are made in order, one at a time, on the callback threads of the configuration's client. Exceptions of
     * the listener are logged, and a slow listener delays nothing else. No call starts once the context is closing.
     *
     * @param listener the listener
     * @return the subscription; closing it ends the calls
     */
    Subscription onChange(BiConsumer<? super T, ? super T> listener);

    /**
     * {@return the settings of the only or primary bean of a class} See {@link #follow(ApplicationContext, String, Class)}.
     *
     * @param context the context that defines the bean
     * @param type the class of the bean
     * @param <T> the class of the bean
     */
    static <T> Live<T> follow(ApplicationContext context, Class<T> type) {
        String name =
                context.getAutowireCapableBeanFactory().resolveNamedBean(type).getBeanName();
        return follow(context, name, type);
    }

    /**
     * {@return the settings of a named bean} Without live configuration, they are always the ordinary bean.
     *
     * <p>The bean must be a singleton with {@code @ConfigurationProperties}, and its {@code @Bean} method must return a new
     * object for each call. It and the live configuration must belong to this context, and not to a parent. Snapshots are
     * never started or stopped, so the bean must have no destroy method, scheduled method or listener method, and must not
     * implement {@code AutoCloseable}, {@code DisposableBean}, {@code Lifecycle} or {@code SmartInitializingSingleton}.
     *
     * @param context the context that defines the bean
     * @param name the name of the bean
     * @param type the class of the bean
     * @param <T> the class of the bean
     * @throws IllegalArgumentException if the bean does not meet these requirements; the message has the reason
     * @throws org.springframework.beans.BeansException if there is no such bean, or its present settings are invalid
     */
    static <T> Live<T> follow(ApplicationContext context, String name, Class<T> type) {
        SnapshotFactory<T> factory = new SnapshotFactory<>(context, name, type);
        return context.containsBean(LiveProperties.BEAN)
                ? context.getBean(LiveProperties.BEAN, LiveProperties.class).follow(factory)
                : of(context.getBean(name, type));
    }

    /**
     * {@return settings that never change, for tests}
     *
     * @param value the settings
     * @param <T> the class of the settings
     */
    static <T> Live<T> of(T value) {
        return new FixedSettings<>(value);
    }
}
