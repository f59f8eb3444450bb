package io.pinfold.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The settings below {@code pinfold}. Immutable.
 *
 * <p>An invalid {@code pinfold.root}, such as {@code shop} or {@code /shop/}, stops the start if a bean has {@link
 * WithLock}, {@link OncePer} or {@link LeaderOnly}, and is otherwise logged as {@code root-invalid}.
 *
 * @param servers the addresses of the servers, {@code host:port,host:port}; without them the starter does nothing, and refuses beans with {@link OncePer} or
 *     {@link LeaderOnly}
 * @param name what the client is called in logs and metrics; {@code spring.application.name} by default
 * @param root the znode below which the application's jobs, elections and locks are; {@code /} and its name by default
 * @param sessionTimeout how long the servers keep the session of a client that is silent
 * @param leaseMargin how long before its session can expire the client treats its leases as lost; a third of the session timeout by
 *     default, and at most half of it
 * @param operationTimeout how long a call may take, with all its retries
 * @param username the user as whom the client signs in with SASL, if it does
 * @param password the password of that user
 * @param config the settings of the live configuration
 */
@ConfigurationProperties("pinfold")
public record PinfoldProperties(
        @Nullable String servers,
        @Nullable String name,
        @Nullable String root,
        @DefaultValue("30s") Duration sessionTimeout,
        @Nullable Duration leaseMargin,
        @DefaultValue("15s") Duration operationTimeout,
        @Nullable String username,
        @Nullable String password,
        @DefaultValue Config config) {
    /**
     * The settings below {@code pinfold.config}. Immutable.
     *
     * <p>{@link Live} replaces the settings of a bean as a whole. The next three sections describe the updates in place,
     * which each {@code @ConfigurationProperties} bean with setters gets, and which are not atomic.
     *
     * <p><b>Kept properties.</b> An update calls the setters of unchanged properties too, because one setter may depend on
     * another. These properties keep their values until their own settings change:
     *
     * <ul>
     *   <li>A random value, unless it chooses another property, as in {@code ${hosts.${random.int(2)}}}, or is in a
     *       collection that has neither a getter nor a field of its name
     *   <li>A collection or map without a setter
     *   <li>A property that the application has altered since it was bound, for example in {@code @PostConstruct}
     * </ul>
     *
     * <p><b>Alterations.</b> A collection, a map, a record or a nested object without a getter counts as one property. An
     * alteration is not preserved inside a nested object that is bound through its constructor or whose setter does more
     * than store it, nor behind accessors that delegate to another object. The collections of such a nested object are bound
     * again, even if they are random or have no setter. A field of an element that is not a property, such as a cache,
     * counts as altered only if an init method has changed it.
     *
     * <p><b>Collections and maps.</b> If the setter stores its argument, an update replaces the collection with one of the
     * same class, so a request can finish reading the old one, but a saved reference does not follow. Otherwise, a changed
     * collection is refilled in place, and a request that is reading it can fail. If the setter merges old and new elements
     * or adds some of its own, or if the collection cannot be copied exactly, any update of the bean can refill it. Examples
     * are priority queues, blocking queues and subclasses with their own fields.
     *
     * <p><b>Spring Cloud.</b> With its bootstrap context, a transaction that contains a {@code {cipher}} value waits for the
     * next refresh. That support has these limits:
     *
     * <ul>
     *   <li>Only a refresh or a restart shows whether a value can be decrypted. A new instance that reads a damaged value from
     *       the servers fails to start.
     *   <li>A later transaction without an encrypted value applies at once, even if it writes one of the withheld properties,
     *       such as the user name.
     *   <li>If an instance receives several transactions together, as after an outage, it treats each deletion as a part of
     *       the last one.
     *   <li>Spring Cloud can keep a decrypted value until a restart, even if you delete its znode.
     * </ul>
     *
     * <p>If a refresh with the bootstrap context finds that you have edited {@code pinfold.config.root} or
     * {@code pinfold.servers}, it reads the znodes from the new place, and the starter logs {@code config-frozen}. Restart the
     * application to follow them again. A last-good file belongs to one root, so edit its name together with the root.
     *
     * @param root the znode whose descendants become properties of the application; without it there are none
     * @param lastGood a file of this process's own that keeps the last configuration, for a start without servers
     * @param timeout how long the start of the application waits for the configuration
     */
    public record Config(
            @Nullable String root,
            @Nullable String lastGood,
            @DefaultValue("10s") Duration timeout) {}

    /** The password is left out. */
    @Override
    public String toString() {
        return "PinfoldProperties[servers=" + servers + ", name=" + name + ", root=" + root + ']';
    }
}
