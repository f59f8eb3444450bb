package io.pinfold.spring;

import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.MutablePropertySources;

/**
 * Puts the live configuration back after Spring Cloud's refresh has replaced it with a copy, whose client is closed. A copy
 * from another root or other servers stays, because it has the settings that the operator has asked for. Thread-safe.
 */
final class CloudRefresh implements ApplicationListener<ApplicationEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(CloudRefresh.class);

    private final MutablePropertySources sources;
    private final ConfigProperties live;
    private final AtomicReference<ConfigProperties> lastCopy = new AtomicReference<>();

    CloudRefresh(MutablePropertySources sources, ConfigProperties live) {
        this.sources = sources;
        this.live = live;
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
            live.resumeAfterRefresh(copy);
        } else {
            copy.acceptWhile(() -> true); // the next start needs the last-good file of the new place
            LOG.warn(
                    "config-frozen root={} reason=The refresh has changed pinfold.config.root or pinfold.servers."
                            + " Until the application restarts, changed znodes apply only at a refresh",
                    copy.origin().root());
        }
    }
}
