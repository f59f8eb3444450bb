package io.pinfold.stack;

import io.pinfold.spring.PinfoldAutoConfiguration;
import io.pinfold.testing.junit.EnsembleExtension;
import java.util.ArrayList;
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
import org.springframework.util.ClassUtils;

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

    /** {@return an application that also has the starter's checks of unprotected beans} */
    static ApplicationContextRunner checked(Class<?>... beans) {
        return with(beans)
                .withConfiguration(AutoConfigurations.of(
                        ClassUtils.resolveClassName("io.pinfold.spring.ProtectionAutoConfiguration", null)));
    }

    /** {@return those of the named classes of advice that this thread is in, the outermost first, and once for each entry} */
    static List<String> callers(List<String> advice) {
        List<String> found = new ArrayList<>();
        String previous = "";
        for (StackTraceElement frame : new Throwable().getStackTrace()) {
            String name = frame.getClassName().replaceAll(".*[.$]", "");
            boolean isAsync = name.equals("AsyncExecutionInterceptor"); // the executor's thread enters it in a lambda
            boolean isEntry = isAsync || frame.getMethodName().matches("invoke|call");
            if (advice.contains(name) && isEntry && !name.equals(previous)) { // a bridge method repeats the frame
                found.add(0, name);
            }
            previous = isEntry ? name : "";
        }
        return found;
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
