package io.pinfold.spring;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Warns of annotated beans in parent and child contexts without the starter, which its post-processors never see. A child
 * becomes known through its events, which Spring passes on to its ancestors. Thread-safe.
 *
 * <p>The check cannot see the beans of any other context, such as a sibling.
 */
final class RelatedContextsCheck implements ApplicationListener<ContextRefreshedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(RelatedContextsCheck.class);

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        for (ApplicationContext each = event.getApplicationContext(); each != null; each = each.getParent()) {
            if (each instanceof ConfigurableApplicationContext context && context.isActive()) {
                check(context.getBeanFactory(), context.getId());
            }
        }
    }

    private void check(ConfigurableListableBeanFactory beans, String context) {
        if (beans.getBeanNamesForType(ProtectionCheck.class, true, false).length > 0
                || beans.getBeanNamesForType(LeaderOnlyMethods.class, true, false).length > 0) {
            return;
        }
        for (AnnotatedBean bean : AnnotatedBean.findAll(beans)) {
            if (!AnnotatedBean.isIntercepted(bean.instance(), bean.annotation())
                    && warned.add(bean.name() + ' ' + bean.element())) {
                String reason = "the bean " + bean.name() + " belongs to the context " + context
                        + ", which does not have the starter";
                LOG.warn(
                        "unprotected reason={} Define the bean in a context with Spring Boot's auto-configuration",
                        ProtectionCheck.situation(bean.element(), bean.annotation(), reason));
            }
        }
    }
}
