package io.pinfold.spring;

import io.pinfold.internal.lease.LeasedWork;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;

/** Runs the methods with {@link LeaderOnly} on the leader only. Thread-safe. */
@SuppressWarnings("serial")
final class LeaderOnlyMethods extends AnnotatedMethods<LeaderOnly> {
    LeaderOnlyMethods(BeanFactory beans) {
        super(LeaderOnly.class, beans);
    }

    @Override
    void found(Class<?> type, Method method, LeaderOnly annotation) {
        requireVoid(method);
        leaders().candidate(annotation.value());
    }

    @Override
    MethodInterceptor innermostAdvice() {
        return RollbackWatch::attempt;
    }

    @Override
    @Nullable
    Object call(Method method, LeaderOnly annotation, Work work) throws Exception {
        JobMonitor monitor = beans().getBean(JobMonitor.class);
        String job = work.name();
        LeasedWork.Task<Exception> watched = () -> RollbackWatch.run(method, work, work::call);
        boolean isScheduled = AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                || AnnotatedElementUtils.hasAnnotation(method, Schedules.class);
        try {
            leaders()
                    .campaigning(annotation.value())
                    .call(job, isScheduled, monitor.metrics(job), () -> monitor.run(job, List.of(), watched));
        } catch (RollbackWatch.RolledBackException e) {
            // The metrics have counted the failure, and there is no period to repeat.
        }
        return null;
    }

    private Leaders leaders() {
        return beans().getBean(Leaders.class);
    }

    /**
     * Has beans with the annotation started and stopped. Thread-safe.
     *
     * @param known the names of those that the election starts
     */
    record Beans(ConfigurableListableBeanFactory beans, Set<String> known)
            implements BeanPostProcessor, SmartInitializingSingleton {
        /**
         * Finds beans that the leader would not start: lazy ones, which nobody else creates, and those that no processor has seen,
         * because another processor needs them, or they were made elsewhere.
         */
        @Override
        public void afterSingletonsInstantiated() {
            for (String name : beans.getBeanNamesForAnnotation(LeaderOnly.class)) {
                if (beans.isSingleton(name)) {
                    Object bean = beans.getBean(name);
                    if (!known.contains(name)) {
                        postProcessAfterInitialization(bean, name);
                    }
                }
            }
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String beanName) {
            LeaderOnly annotation =
                    AnnotatedElementUtils.findMergedAnnotation(AopUtils.getTargetClass(bean), LeaderOnly.class);
            if (annotation != null) {
                if (!(bean instanceof Lifecycle lifecycle)) {
                    throw new IllegalStateException("The bean " + beanName
                            + " has @LeaderOnly but is not an org.springframework.context.Lifecycle, so it cannot be started and"
                            + " stopped; implement that interface, or put the annotation on its methods");
                }
                if (bean instanceof SmartLifecycle smart && smart.isAutoStartup()) {
                    throw new IllegalStateException(
                            "The bean " + beanName
                                    + " has @LeaderOnly, and would be started on every instance; return false from isAutoStartup()");
                }
                known.add(beanName);
                beans.registerDependentBean(beanName, EarlyStopper.OF_LEADERS);
                beans.getBean(Leaders.class)
                        .candidate(annotation.value())
                        .beans()
                        .add(beanName, lifecycle);
            }
            return bean;
        }
    }
}
