package io.pinfold.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pinfold.spring.OncePer;
import io.pinfold.spring.WithLock;
import io.pinfold.testing.junit.PinfoldTest;
import java.io.IOException;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.SmartClassLoader;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** What else must hold for a bean in a cycle. {@link BeanOriginsTest} has the kinds of cycles. */
@PinfoldTest
@Timeout(180)
@Tag("slow")
class CyclesTest {
    private static final List<String> LOCK_AND_TRANSACTION = List.of("WithLockMethods", "TransactionInterceptor");

    private static ApplicationContextRunner with(Class<?>... beans) {
        return Stack.checked(beans).withAllowCircularReferences(true);
    }

    static class Accounts {
        @Autowired
        Accounts self;

        public Accounts injected() {
            return self;
        }

        public Accounts itself() {
            return this;
        }

        @WithLock("accounts")
        @Transactional
        public List<String> deposit() {
            return Stack.callers(List.of("Audit", "WithLockMethods", "TransactionInterceptor"));
        }

        @WithLock("accounts")
        void export() throws IOException {
            throw new IOException("disk full");
        }
    }

    @Test
    void beanGetsTheObjectThatTheContextHas() {
        with(Accounts.class).run(context -> {
            Accounts accounts = context.getBean(Accounts.class);

            assertThat(accounts.injected()).isSameAs(accounts);
            assertThat(accounts.itself()).isSameAs(accounts);
        });
    }

    @Test
    void exceptionReachesTheCallerUnchanged() {
        with(Accounts.class)
                .run(context -> assertThatThrownBy(context.getBean(Accounts.class)::export)
                        .isExactlyInstanceOf(IOException.class));
    }

    @EnableScheduling
    static class Billing {
        private final AtomicInteger ticks = new AtomicInteger();
        private final List<String> runs = new CopyOnWriteArrayList<>();

        @Autowired
        Billing self;

        @Scheduled(fixedDelay = 1)
        @OncePer("P1000Y")
        public void remind() {
            runs.add("remind");
        }

        @Scheduled(fixedDelay = 1)
        public void tick() {
            self.invoice();
            ticks.incrementAndGet();
        }

        @OncePer("P1000Y")
        @Transactional
        public void invoice() {
            runs.add("invoice");
        }

        List<String> runsAfter(int count) {
            await().until(() -> ticks.get() >= count && runs.contains("remind"));
            return runs;
        }
    }

    @Test
    void scheduledJobsRunOnce() {
        with(Billing.class)
                .run(context -> assertThat(context.getBean(Billing.class).runsAfter(10))
                        .containsExactlyInAnyOrder("remind", "invoice"));
    }

    /** Like that of Spring Boot's DevTools, it defines the proxies for which it is chosen. */
    static class RestartClassLoader extends ClassLoader implements SmartClassLoader {
        RestartClassLoader() {
            super(CyclesTest.class.getClassLoader());
        }

        @Override
        public ClassLoader getOriginalClassLoader() {
            return getParent();
        }

        @Override
        public Class<?> publicDefineClass(String name, byte[] bytes, ProtectionDomain domain) {
            return defineClass(name, bytes, 0, bytes.length, domain);
        }
    }

    @Test
    void proxyOfALibrarysBeanIsInTheClassLoaderOfThatLibrary() {
        with(Accounts.class)
                .withClassLoader(new RestartClassLoader())
                .run(context -> assertThat(
                                context.getBean(Accounts.class).getClass().getClassLoader())
                        .isSameAs(Accounts.class.getClassLoader()));
    }

    static class Paid extends ApplicationEvent {
        final List<List<String>> calls = new CopyOnWriteArrayList<>();

        Paid() {
            super("test");
        }
    }

    static class Listener extends Accounts implements ApplicationListener<Paid> {
        @Override
        @WithLock("accounts")
        @Transactional
        public void onApplicationEvent(Paid event) {
            event.calls.add(Stack.callers(LOCK_AND_TRANSACTION));
        }
    }

    @Test
    void listenerIsCalledOnceAndUnderItsLock() {
        with(Listener.class).run(context -> {
            Paid event = new Paid();
            context.publishEvent(event);

            assertThat(event.calls).containsExactly(LOCK_AND_TRANSACTION);
        });
    }

    static class Opening extends Accounts implements InitializingBean {
        private List<String> adviceDuringInit;

        @Override
        public void afterPropertiesSet() {
            adviceDuringInit = self.deposit();
        }

        List<String> adviceDuringInit() {
            return adviceDuringInit;
        }
    }

    @Test
    void callBeforeTheBeanIsFinishedHasItsLockAndTransaction() {
        with(Opening.class).run(context -> {
            Opening accounts = context.getBean(Opening.class);

            assertThat(accounts.adviceDuringInit()).isEqualTo(LOCK_AND_TRANSACTION);
            assertThat(accounts.deposit()).isEqualTo(LOCK_AND_TRANSACTION);
        });
    }

    @Lazy
    static class FailingOnce extends Accounts implements InitializingBean {
        @Autowired
        AtomicBoolean hasFailed;

        @Override
        public void afterPropertiesSet() throws IOException {
            if (!hasFailed.getAndSet(true)) {
                throw new IOException("not yet");
            }
        }
    }

    @Test
    void beanHasItsAdviceAfterAFailedAttemptToCreateIt() {
        with(FailingOnce.class)
                .withBean(AtomicBoolean.class, AtomicBoolean::new)
                .run(context -> {
                    assertThatThrownBy(() -> context.getBean(Accounts.class)).hasRootCauseMessage("not yet");

                    assertThat(context.getBean(Accounts.class).injected().deposit())
                            .isEqualTo(LOCK_AND_TRANSACTION);
                });
    }

    interface Ledger {
        List<String> book();

        Ledger injected();
    }

    static class WithFinalMethod implements Ledger {
        @Autowired
        Ledger self;

        @Override
        @WithLock("ledger")
        @Transactional
        public List<String> book() {
            return Stack.callers(LOCK_AND_TRANSACTION);
        }

        @Override
        public final Ledger injected() {
            return self;
        }
    }

    @Test
    void finalMethodBehindAnInterfaceReachesTheBean() {
        with(WithFinalMethod.class)
                .run(context -> assertThat(
                                context.getBean(Ledger.class).injected().book())
                        .isEqualTo(LOCK_AND_TRANSACTION));
    }

    /** Replaces the bean with a copy, as Spring's tests do for a spy. */
    static class Spying implements BeanPostProcessor, PriorityOrdered {
        final Accounts spy = new Accounts();

        @Override
        public int getOrder() {
            return 0;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String beanName) {
            return bean instanceof Accounts ? spy : bean;
        }
    }

    @Test
    void testsFindTheirSpyBehindTheProxy() {
        with(Spying.class, Accounts.class)
                .run(context -> assertThat(AopProxyUtils.getSingletonTarget(context.getBean(Accounts.class)))
                        .isSameAs(context.getBean(Spying.class).spy));
    }

    static class Audit implements MethodInterceptor {
        @Override
        public Object invoke(MethodInvocation invocation) throws Throwable {
            return invocation.proceed();
        }
    }

    /** Knows nothing of cycles. */
    static class WrappingProcessor implements BeanPostProcessor, Ordered {
        @Override
        public int getOrder() {
            return 0;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String beanName) {
            if (!(bean instanceof Accounts)) {
                return bean;
            }
            ProxyFactory factory = new ProxyFactory(bean);
            factory.setProxyTargetClass(true);
            factory.addAdvice(new Audit());
            return factory.getProxy();
        }
    }

    static class SecondProxyCreator {
        @Bean
        static Audit audit() {
            return new Audit();
        }

        @Bean
        static BeanNameAutoProxyCreator creator() {
            BeanNameAutoProxyCreator creator = new BeanNameAutoProxyCreator();
            creator.setBeanNames("*Accounts");
            creator.setInterceptorNames("audit");
            creator.setProxyTargetClass(true);
            creator.setOrder(0);
            return creator;
        }
    }

    /** Never wraps a finished bean whose early reference it has wrapped, like the proxy creators of Spring 4. */
    static class RememberingProcessor extends WrappingProcessor implements SmartInstantiationAwareBeanPostProcessor {
        private final Set<String> wrappedEarly = ConcurrentHashMap.newKeySet();

        @Override
        public Object getEarlyBeanReference(Object bean, String beanName) {
            wrappedEarly.add(beanName);
            return super.postProcessAfterInitialization(bean, beanName);
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String beanName) {
            return wrappedEarly.contains(beanName) ? bean : super.postProcessAfterInitialization(bean, beanName);
        }
    }

    @Test
    void processorThatWrapsOnlyTheEarlyReferenceKeepsItsAdvice() {
        with(RememberingProcessor.class, Opening.class).run(context -> {
            Opening accounts = context.getBean(Opening.class);

            assertThat(List.of(accounts.adviceDuringInit(), accounts.injected().deposit()))
                    .containsOnly(List.of("Audit", "WithLockMethods", "TransactionInterceptor"));
        });
    }

    /** Makes interface-based proxies, whatever the bean's definition asks for. */
    static class InterfaceProcessor implements SmartInstantiationAwareBeanPostProcessor, Ordered {
        private final Set<String> wrappedEarly = ConcurrentHashMap.newKeySet();

        @Override
        public int getOrder() {
            return 0;
        }

        @Override
        public Object getEarlyBeanReference(Object bean, String beanName) {
            wrappedEarly.add(beanName);
            return wrap(bean);
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String beanName) {
            return wrappedEarly.remove(beanName) ? bean : wrap(bean);
        }

        private static Object wrap(Object bean) {
            if (!(bean instanceof Ledger)) {
                return bean;
            }
            ProxyFactory factory = new ProxyFactory(Ledger.class, new Audit());
            factory.setTarget(bean);
            return factory.getProxy();
        }
    }

    static class PlainLedger implements Ledger {
        @Autowired
        Ledger self;

        @Override
        @WithLock("ledger")
        public List<String> book() {
            return Stack.callers(List.of("Audit", "WithLockMethods"));
        }

        @Override
        public Ledger injected() {
            return self;
        }
    }

    @Test
    void processorThatInsistsOnInterfacesKeepsItsAdvice() {
        with(InterfaceProcessor.class, PlainLedger.class)
                .run(context -> assertThat(
                                context.getBean(Ledger.class).injected().book())
                        .containsExactly("WithLockMethods", "Audit"));
    }

    static Stream<Arguments> beansAndProcessors() {
        return Stream.of(Accounts.class, Listener.class, Opening.class, FailingOnce.class)
                .flatMap(bean -> Stream.of(
                                WrappingProcessor.class,
                                SecondProxyCreator.class,
                                BeanOriginsTest.OneTimeProxyCreator.class,
                                RememberingProcessor.class)
                        .map(processor -> Arguments.of(bean, processor)));
    }

    @ParameterizedTest
    @MethodSource("beansAndProcessors")
    void proxyOfAnEarlierProcessorAppliesOnce(Class<? extends Accounts> bean, Class<?> processor) {
        List<String> expected = processor == RememberingProcessor.class
                ? List.of("Audit", "WithLockMethods", "TransactionInterceptor")
                : List.of("WithLockMethods", "Audit", "TransactionInterceptor");
        with(processor)
                .withBean("theAccounts", bean)
                .withBean(AtomicBoolean.class, () -> new AtomicBoolean(true))
                .run(context -> {
                    Accounts accounts = context.getBean(Accounts.class);

                    assertThat(List.of(accounts.deposit(), accounts.injected().deposit()))
                            .containsOnly(expected);
                });
    }
}
