package io.pinfold.spring;

import io.pinfold.spring.KnownLosses.Loss;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.ApplicationArguments;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Reports annotated beans in parent and child contexts without the starter, which its post-processors never see. A child
 * becomes known through its events, which Spring passes on to its ancestors. Thread-safe.
 *
 * <p>The check cannot see the beans of any other context, such as a sibling.
 */
final class RelatedContextsCheck implements ApplicationListener<ContextRefreshedEvent> {
    private final ApplicationContext own;
    private final KnownLosses losses;
    private volatile boolean started;

    RelatedContextsCheck(ApplicationContext own) {
        this.own = own;
        this.losses = new KnownLosses(own.getEnvironment());
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        ApplicationContext refreshed = event.getApplicationContext();
        // SpringApplicationBuilder starts its children after their parent. A library may create a child at any time.
        boolean isStarting =
                !started || refreshed.getBeanNamesForType(ApplicationArguments.class, true, false).length > 0;
        for (ApplicationContext each = refreshed; each != null; each = each.getParent()) {
            if (each instanceof ConfigurableApplicationContext context && context.isActive()) {
                check(context.getBeanFactory(), context.getId(), isStarting);
            }
        }
        if (own.equals(refreshed)) {
            started = true;
        }
    }

    private void check(ConfigurableListableBeanFactory beans, String context, boolean isStarting) {
        if (beans.getBeanNamesForType(ProtectionCheck.class, true, false).length > 0
                || beans.getBeanNamesForType(LeaderOnlyMethods.class, true, false).length > 0) {
            return;
        }
        for (AnnotatedBean bean : AnnotatedBean.findAll(beans)) {
            if (!AnnotatedBean.isIntercepted(bean.instance(), bean.annotation())) {
                String reason = "the bean " + bean.name() + " belongs to the context " + context
                        + ", which does not have the starter";
                Loss loss = new Loss(
                        bean.fullName(),
                        ProtectionCheck.situation(bean.element(), bean.annotation(), reason),
                        "Define the bean in a context with Spring Boot's auto-configuration.");
                losses.report(loss, isStarting);
            }
        }
    }
}
