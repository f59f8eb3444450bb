package io.pinfold.spring;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Sets the properties of beans with {@code @ConfigurationProperties} and setters anew when the live configuration changes.
 * Immutable beans keep their values, but the change is checked for them too. Thread-safe.
 */
final class LiveProperties {
    static final String BEAN = "pinfoldLiveProperties";
    private static final Logger LOG = LoggerFactory.getLogger(LiveProperties.class);
    /** Is set while the thread binds a bean that is in use. */
    private static final ThreadLocal<ChangedProperties> REBINDING = new ThreadLocal<>();

    /** @param deleted the properties that the bean still has, although their znodes were deleted */
    private record Bean(
            ConfigurationPropertyName prefix,
            BeanDefaults defaults,
            ChangedProperties changed,
            Set<ConfigurationPropertyName> deleted) {}

    private record ImmutableBean(ConfigurationPropertyName prefix, Class<?> type) {}

    private final ConfigurableApplicationContext context;
    private final ConfigProperties source;
    private final Map<String, Bean> beans = new ConcurrentHashMap<>();
    private final Map<String, ImmutableBean> immutableBeans = new ConcurrentHashMap<>();
    private final Set<String> rejecting = new ConcurrentSkipListSet<>();

    LiveProperties(ConfigurableApplicationContext context, ConfigProperties source) {
        this.context = context;
        this.source = source;
    }

    /**
     * {@return the post-processor that sees the beans before their first binding} It must not be a bean, because Spring
     * would move it behind the binder.
     */
    BeanPostProcessor recorder() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessBeforeInitialization(Object bean, String beanName) {
                remember(bean, beanName);
                return bean;
            }
        };
    }

    private void remember(Object bean, String beanName) {
        ConfigurationPropertiesBean found = ConfigurationPropertiesBean.get(context, bean, beanName);
        if (found == null) {
            return;
        }
        ConfigurationPropertyName prefix =
                ConfigurationPropertyName.adapt(found.getAnnotation().prefix(), '.');
        if (found.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            immutableBeans.put(beanName, new ImmutableBean(prefix, bean.getClass()));
        } else if (!bean.getClass().isRecord()) {
            ChangedProperties changed = new ChangedProperties(context.getEnvironment(), prefix);
            beans.put(beanName, new Bean(prefix, new BeanDefaults(bean), changed, ConcurrentHashMap.newKeySet()));
        }
    }

    /** {@return the bean that restricts Spring Boot's binder to the changed properties of a bean that is in use} */
    ConfigurationPropertiesBindHandlerAdvisor advisor() {
        return handler -> {
            ChangedProperties changed = REBINDING.get();
            REBINDING.remove(); // a setter may cause the first binding of another bean
            return changed == null ? handler : changed.handler(handler);
        };
    }

    /** Begins to follow the configuration; called when all singletons exist. */
    void start() {
        source.tls().follow(context.getBeanProvider(SslBundles.class).getIfUnique());
        source.onUpdate(this::bindAnew);
    }

    /** {@return the beans that should follow the present configuration, but have rejected it} Immutable ones never follow. */
    List<String> rejectingBeans() {
        return rejecting.stream().filter(beans::containsKey).toList();
    }

    /** {@return whether the beans have seen the present configuration, and none has rejected it} */
    boolean hasAcceptedAll() {
        return context.isActive() && rejecting.isEmpty();
    }

    private void bindAnew(List<String> changed) {
        if (!context.isActive()) {
            return;
        }
        beans.forEach((name, bean) -> {
            boolean isAffected = false;
            for (String each : changed) {
                ConfigurationPropertyName property = ConfigurationPropertyName.adapt(each, '.');
                if (bean.prefix().isAncestorOf(property)) {
                    isAffected = true;
                    if (!source.containsProperty(each)) {
                        bean.deleted().add(property);
                    }
                }
            }
            if (isAffected) {
                judge(name, bean.prefix(), () -> bind(name, bean));
            }
        });
        immutableBeans.forEach((name, bean) -> {
            if (changed.stream()
                    .anyMatch(each -> bean.prefix().isAncestorOf(ConfigurationPropertyName.adapt(each, '.')))) {
                judge(name, bean.prefix(), () -> ConstructorBound.from(context.getBeanFactory(), name, bean.type()));
            }
        });
    }

    private void judge(String name, ConfigurationPropertyName prefix, Runnable binding) {
        try {
            binding.run();
            rejecting.remove(name);
        } catch (RuntimeException e) {
            rejecting.add(name);
            LOG.warn("config-rejected bean={} prefix={}", name, prefix, e);
        }
    }

    /**
     * Values are set before they are checked, so another object gets them first. Binding leaves the properties without a
     * value alone, so the deleted ones are copied from that object.
     */
    private void bind(String name, Bean bean) {
        BeanPostProcessor binder = context.getBean(ConfigurationPropertiesBindingPostProcessor.class);
        Object live = bean.defaults().bean();
        Object trial = bean.defaults().newInstance();
        binder.postProcessBeforeInitialization(trial, name);
        for (ConfigurationPropertyName property : List.copyOf(bean.deleted())) {
            bean.deleted().remove(property);
            BeanProperty.copy(trial, live, property, bean.prefix().getNumberOfElements());
        }
        try {
            binder.postProcessBeforeInitialization(live, name); // all setters, because one may depend on another
            bean.changed().recordAll();
        } catch (RuntimeException refusedInUse) {
            REBINDING.set(bean.changed());
            try {
                binder.postProcessBeforeInitialization(live, name);
            } finally {
                REBINDING.remove();
            }
        }
    }
}
