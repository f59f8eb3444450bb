package io.pinfold.spring;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.PropertySource;

/**
 * Passes the live configuration from Spring Cloud's bootstrap context to its child, the application. The bootstrap context
 * loads it, because profiles, locators and decryption may need it, but only the application follows it. Stateless.
 */
final class CloudBootstrap implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {
    /** The name of the {@link LoadedConfig} in the bootstrap context. */
    private static final String BEAN = "pinfoldBootstrapConfig";

    /** Called by Spring. */
    CloudBootstrap() {}

    static boolean isBootstrapContext(ConfigurableApplicationContext context) {
        PropertySource<?> bootstrap =
                context.getEnvironment().getPropertySources().get("bootstrap");
        return bootstrap != null && bootstrap.containsProperty("spring.config.name");
    }

    /** A refresh starts a temporary application with its own bootstrap context, and copies that application's sources. */
    static boolean isRefreshContext(ConfigurableApplicationContext context) {
        return context.getEnvironment().getPropertySources().contains("refreshArgs");
    }

    static void keepForChild(ConfigurableApplicationContext bootstrap, LoadedConfig config) {
        bootstrap.getBeanFactory().registerSingleton(BEAN, config);
    }

    /** Spring Cloud sets the parent just before this, and begins to decrypt just after it. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 6;
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ApplicationContext parent = context.getParent();
        if (parent == null || !parent.containsLocalBean(BEAN)) {
            return;
        }
        LoadedConfig config = parent.getBean(BEAN, LoadedConfig.class);
        config.addTo(context); // an inherited source has the lowest precedence
        if (!isRefreshContext(context)) {
            config.source().withholdEncryptedChanges();
            config.followIn(context);
        }
    }
}
