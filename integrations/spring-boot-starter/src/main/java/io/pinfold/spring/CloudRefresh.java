package io.pinfold.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Puts the live configuration back after Spring Cloud's refresh has replaced it with a copy, whose client is closed. A copy
 * from another root or other servers stays, because it has the settings that the operator has asked for. Thread-safe.
 */
final class CloudRefresh implements ApplicationListener<ApplicationEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(CloudRefresh.class);
    /** The name of the source in which Spring Cloud puts the values that it has decrypted. */
    private static final String DECRYPTED = "decrypted";

    private final MutablePropertySources sources;
    private final ConfigProperties live;
    private final AtomicReference<ConfigProperties> lastCopy = new AtomicReference<>();
    /** That source as of the start or the last refresh. */
    private volatile @Nullable PropertySource<?> lastDecrypted;

    CloudRefresh(MutablePropertySources sources, ConfigProperties live) {
        this.sources = sources;
        this.live = live;
    }

    /** Called when the application has started, because Spring Cloud decrypts after this object is created. */
    void rememberDecrypted() {
        lastDecrypted = sources.get(DECRYPTED);
    }

    /** {@return whether the application uses a copy from another place, so that its beans no longer judge the live one} */
    boolean isFrozen() {
        ConfigProperties copy = lastCopy.get();
        return copy != null && !copy.origin().equals(live.origin());
    }

    /** Each refresh publishes an event, whose type is not on the starter's class path. */
    @Override
    @SuppressWarnings("ReferenceEquality") // property sources with the same name are equal
    public void onApplicationEvent(ApplicationEvent event) {
        if (!(sources.get(ConfigProperties.NAME) instanceof ConfigProperties copy)
                || copy == live
                || lastCopy.getAndSet(copy) == copy) {
            return;
        }
        if (!isFrozen()) {
            sources.replace(ConfigProperties.NAME, live);
            if (live.hasRoot() && !copy.hasRoot()) {
                keepDecrypted();
            }
            rememberDecrypted();
            live.resumeAfterRefresh(copy);
        } else {
            copy.acceptWhile(() -> true); // the next start needs the last-good file of the new place
            LOG.warn(
                    "config-frozen root={} reason=The refresh has changed pinfold.config.root or pinfold.servers."
                            + " Until the application restarts, changed znodes apply only at a refresh",
                    copy.origin().root());
        }
    }

    /** The refresh has not seen the settings that the servers have lost, so beans would get their ciphertext. */
    private void keepDecrypted() {
        PropertySource<?> before = lastDecrypted;
        if (before != null && sources.get(DECRYPTED) instanceof MapPropertySource now) {
            Map<String, Object> values = new LinkedHashMap<>(now.getSource());
            for (String name : live.getPropertyNames()) {
                Object plaintext = before.getProperty(name);
                if (plaintext != null) {
                    values.put(name, plaintext);
                }
            }
            sources.replace(DECRYPTED, new SystemEnvironmentPropertySource(DECRYPTED, values)); // as Spring Cloud does
        }
    }
}
