package io.pinfold.spring;

import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/** Checks the beans of each application with the starter, also without {@code pinfold.servers}. */
@AutoConfiguration
class ProtectionAutoConfiguration {
    @Bean
    static ProtectionCheck pinfoldProtectionCheck(
            ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        return new ProtectionCheck(beans, environment, AotDetector.useGeneratedArtifacts());
    }

    @Bean
    RelatedContextsCheck pinfoldRelatedContextsCheck(ApplicationContext context) {
        return new RelatedContextsCheck(context);
    }
}
