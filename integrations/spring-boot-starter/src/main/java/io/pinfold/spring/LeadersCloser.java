package io.pinfold.spring;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Ends the leaderships before Spring stops or destroys a bean of the leader. If Spring stopped such a bean first, nobody
 * could learn when that has finished: message listeners answer a second stop at once.
 *
 * <p>This bean is registered as dependent on each bean of the leader, which puts it first also when the context is only
 * stopped or paused, or fails to start. It never starts by itself, because Spring would start those beans with it.
 */
record LeadersCloser(ApplicationContext context, Leaders leaders)
        implements ApplicationListener<ContextClosedEvent>, SmartLifecycle, DisposableBean {
    static final String BEAN = "pinfoldLeadersCloser";

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) { // a child is closed alone
            leaders.stop();
        }
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
        leaders.stop();
    }

    @Override
    public void destroy() {
        leaders.stop();
    }

    @Override
    public boolean isRunning() {
        return leaders.isRunning();
    }

    @Override
    public boolean isAutoStartup() {
        return false;
    }
}
