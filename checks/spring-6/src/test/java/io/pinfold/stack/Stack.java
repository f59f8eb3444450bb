package io.pinfold.stack;

import io.pinfold.spring.PinfoldAutoConfiguration;
import io.pinfold.testing.junit.EnsembleExtension;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** Small applications with transactions, on the ensemble of the current test. */
final class Stack {
    private Stack() {}

    static ApplicationContextRunner with(Class<?>... beans) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(PinfoldAutoConfiguration.class))
                .withPropertyValues(
                        "pinfold.servers="
                                + EnsembleExtension.current().orElseThrow().connectString(),
                        "spring.application.name=" + UUID.randomUUID())
                .withUserConfiguration(Database.class)
                .withUserConfiguration(beans);
    }

    /** {@return the classes of a bean's advice, the outermost first, without the lambdas} */
    static List<String> adviceOf(Object bean) {
        return Arrays.stream(((Advised) bean).getAdvisors())
                .map(advisor -> advisor.getAdvice().getClass())
                .filter(type -> !type.isHidden())
                .map(Class::getSimpleName)
                .toList();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Database {
        @Bean
        JdbcTransactionManager transactionManager() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }
    }
}
