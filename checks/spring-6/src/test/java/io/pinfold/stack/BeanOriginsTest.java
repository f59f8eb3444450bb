package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pinfold.spring.LeaderOnly;
import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.TargetSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractAutoProxyCreator;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;

/** However a bean comes about, each reference to it has all advice, once, and in the order that the manual states. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class BeanOriginsTest {
    private static final List<String> ALL = List.of(
            "AsyncExecutionInterceptor",
            "LeaderOnlyMethods",
            "OncePerMethods",
            "WithLockMethods",
            "AnnotationAwareRetryOperationsInterceptor",
            "TransactionInterceptor");
    /** Another library's advice is inside the lock, as it is outside a cycle. */
    private static final List<String> AUDITED = Stream.of(ALL.subList(0, 4), List.of("Audit"), ALL.subList(4, 6))
            .flatMap(List::stream)
            .toList();
    /** If the proxy of {@code @Async} is inside the one for transactions, the latter runs in the caller's thread. */
    private static final List<String> WITHOUT_TRANSACTION = ALL.subList(0, 4);

    interface Service {
        void run(String key, CompletableFuture<List<String>> advice);

        /** {@return the references that this bean has received} */
        default List<Service> references() {
            return List.of();
        }
    }

    static class Plain implements Service {
        @Override
        @Async
        @LeaderOnly
        @OncePer(value = "P100Y", key = "#key")
        @WithLock("lock")
        @Retryable
        @Transactional
        public void run(String key, CompletableFuture<List<String>> advice) {
            advice.complete(Stack.callers(AUDITED));
        }
    }

    @Lazy
    static class OnDemand extends Plain {}

    @Scope("prototype")
    static class Prototype extends Plain {}

    @Scope(scopeName = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped extends Plain {}

    static class Factory implements FactoryBean<Service> {
        @Override
        public Service getObject() {
            return new Plain();
        }

        @Override
        public Class<?> getObjectType() {
            return Service.class;
        }
    }

    static class SelfInjected extends Plain {
        @Autowired
        Service self;

        @Override
        public List<Service> references() {
            return List.of(self);
        }
    }

    @Lazy
    static class LazySelfInjected extends SelfInjected {}

    static class LookingItselfUp extends Plain implements InitializingBean {
        @Autowired
        ApplicationContext context;

        private Service self;

        @Override
        public void afterPropertiesSet() {
            self = context.getBean(Service.class);
        }

        @Override
        public List<Service> references() {
            return List.of(self);
        }
    }

    @Qualifier("left")
    static class Left extends Plain {
        @Autowired
        @Qualifier("right")
        Service right;

        @Override
        public List<Service> references() {
            return List.of(right);
        }
    }

    @Qualifier("right")
    static class Right extends Plain {
        @Autowired
        @Qualifier("left")
        Service left;

        @Override
        public List<Service> references() {
            return List.of(left);
        }
    }

    static class OnlyLocked implements Service {
        @Autowired
        OnlyLocked self;

        @Override
        @WithLock("lock")
        public void run(String key, CompletableFuture<List<String>> advice) {
            advice.complete(Stack.callers(AUDITED));
        }

        @Override
        public List<Service> references() {
            return List.of(self);
        }
    }

    @EnableRetry
    static class Retries {}

    record Origin(String name, List<Class<?>> beans, Class<?> async, String property, List<String> advice) {
        Origin(String name, Class<?>... beans) {
            this(name, List.of(beans), AsyncTest.Last.class, "spring.aop.auto=true", ALL);
        }

        Origin with(String property) {
            return new Origin(name + ", " + property, beans, async, property, advice);
        }

        Origin with(Class<?> async) {
            return new Origin(name + ", @Async " + async.getSimpleName(), beans, async, property, advice);
        }

        Origin withOneTimeProxyCreator() {
            List<Class<?>> all = new ArrayList<>(beans);
            all.add(OneTimeProxyCreator.class);
            return new Origin(name + ", one-time proxy creator", all, async, property, AUDITED);
        }

        Origin expecting(List<String> advice) {
            return new Origin(name, beans, async, property, advice);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Origin> origins() {
        Stream<UnaryOperator<Origin>> settings = Stream.of(
                origin -> origin,
                origin -> origin.with("spring.aop.auto=false"),
                origin -> origin.with("spring.aop.proxy-target-class=false"),
                Origin::withOneTimeProxyCreator,
                origin -> origin.with(AsyncTest.Early.class),
                origin -> origin.with(AsyncTest.First.class).expecting(WITHOUT_TRANSACTION));
        return Stream.concat(
                settings.flatMap(setting -> Stream.of(
                                new Origin("singleton", Plain.class),
                                new Origin("self-injection", SelfInjected.class),
                                new Origin("cycle of two", Left.class, Right.class))
                        .map(setting)),
                Stream.of(
                        new Origin("lazy", OnDemand.class),
                        new Origin("prototype", Prototype.class),
                        new Origin("scoped proxy", Scoped.class),
                        new Origin("factory bean", Factory.class),
                        new Origin("lazy self-injection", LazySelfInjected.class),
                        new Origin("lookup in an init method", LookingItselfUp.class),
                        new Origin("self-injection without other advice", OnlyLocked.class)
                                .expecting(List.of("WithLockMethods")),
                        new Origin("self-injection with only foreign advice", OnlyLocked.class)
                                .withOneTimeProxyCreator()
                                .expecting(List.of("WithLockMethods", "Audit"))));
    }

    @ParameterizedTest
    @MethodSource("origins")
    void eachReferenceHasAllAdvice(Origin origin) {
        ApplicationContextRunner application = Stack.checked(Retries.class)
                .withBean(origin.async()) // first, as an application's own configuration, which decides a tie in the
                // order
                .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
                .withUserConfiguration(origin.beans().toArray(Class<?>[]::new))
                .withPropertyValues(origin.property())
                .withAllowCircularReferences(true);

        application.run(context -> {
            List<Service> references = new ArrayList<>();
            for (Service bean : context.getBeansOfType(Service.class).values()) {
                references.add(bean);
                references.addAll(bean.references());
            }

            assertThat(references)
                    .isNotEmpty()
                    .map(BeanOriginsTest::adviceOfACall)
                    .isEqualTo(Collections.nCopies(references.size(), origin.advice()));
        });
    }

    /** Like Apache Seata's, it advises each bean only once, and adds its advice to a proxy that already exists. */
    @SuppressWarnings("serial")
    static class OneTimeProxyCreator extends AbstractAutoProxyCreator {
        private final Set<String> advised = ConcurrentHashMap.newKeySet();
        private final Advisor advisor = new DefaultPointcutAdvisor(new CyclesTest.Audit());

        OneTimeProxyCreator() {
            setOrder(1024);
            setProxyTargetClass(true);
        }

        @Override
        protected Object wrapIfNecessary(Object bean, String name, Object key) {
            Object target =
                    AopProxyUtils.getSingletonTarget(bean) == null ? bean : AopProxyUtils.getSingletonTarget(bean);
            if (!(target instanceof Service || target instanceof CyclesTest.Accounts) || !advised.add(name)) {
                return bean;
            }
            if (bean instanceof Advised proxy) {
                proxy.addAdvisor(0, advisor);
                return bean;
            }
            return super.wrapIfNecessary(bean, name, key);
        }

        @Override
        protected Object[] getAdvicesAndAdvisorsForBean(Class<?> type, String name, TargetSource source) {
            return new Object[] {advisor};
        }
    }

    static class Paid extends ApplicationEvent {
        final List<List<String>> calls = new CopyOnWriteArrayList<>();

        Paid() {
            super("test");
        }
    }

    static class Listener extends SelfInjected implements ApplicationListener<Paid> {
        @Override
        @WithLock("lock")
        @Transactional
        public void onApplicationEvent(Paid event) {
            event.calls.add(Stack.callers(ALL));
        }
    }

    static class DeclaredAsService {
        @Bean
        Service service() {
            return new Listener();
        }
    }

    @Lazy
    static class LazyAndDeclaredAsService extends DeclaredAsService {}

    @ParameterizedTest
    @ValueSource(classes = {Listener.class, DeclaredAsService.class, LazyAndDeclaredAsService.class})
    void listenerInACycleGetsEachEventOnceAndWithItsAdvice(Class<?> origin) {
        Stack.checked(origin).withAllowCircularReferences(true).run(context -> {
            context.getBean(Service.class);
            Paid event = new Paid();
            context.publishEvent(event);

            assertThat(event.calls).containsExactly(List.of("WithLockMethods", "TransactionInterceptor"));
        });
    }

    private static List<String> adviceOfACall(Service service) {
        CompletableFuture<List<String>> advice = new CompletableFuture<>();
        service.run(UUID.randomUUID().toString(), advice);
        return advice.orTimeout(1, TimeUnit.MINUTES).join();
    }
}
