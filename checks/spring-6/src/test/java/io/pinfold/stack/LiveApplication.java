package io.pinfold.stack;

import static org.awaitility.Awaitility.await;

import io.pinfold.NoNodeException;
import io.pinfold.Op;
import io.pinfold.client.CreateOptions;
import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Codec;
import io.pinfold.spring.PinfoldAutoConfiguration;
import io.pinfold.testing.junit.EnsembleExtension;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.PropertySource;

/** An application with live configuration, and its operator. Each change returns when the application has processed it. */
final class LiveApplication implements AutoCloseable {
    private final String root = "/" + UUID.randomUUID();
    private final PinfoldClient client;
    private final ConfigurableApplicationContext context;
    private int ticks;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(PinfoldAutoConfiguration.class)
    @EnableConfigurationProperties
    static class Base {}

    /** Starts it with a bean, and with the lines of its {@code application.properties}. */
    LiveApplication(PinfoldClient client, Class<?> bean, String... properties) {
        this(client, bean, List.of(), properties);
    }

    /** Starts it with further property sources, which have the lowest priority. */
    LiveApplication(PinfoldClient client, Class<?> bean, List<PropertySource<?>> sources, String... properties) {
        this.client = client;
        this.context = new SpringApplicationBuilder(Base.class, bean)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .properties(
                        "spring.application.name=shop",
                        "pinfold.servers="
                                + EnsembleExtension.current().orElseThrow().connectString(),
                        "pinfold.config.root=" + root,
                        "pinfold.config.timeout=1m")
                .properties(properties)
                .initializers(
                        created -> sources.forEach(created.getEnvironment().getPropertySources()::addLast))
                .run();
    }

    ConfigurableApplicationContext context() {
        return context;
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    void set(String key, String value) {
        write(key, value);
        awaitProcessed();
    }

    /** Changes existing keys in one transaction. */
    void setTogether(Map<String, String> values) {
        client.multi(values.entrySet().stream()
                .<Op>map(each -> Op.set(root + "/" + each.getKey(), Codec.TEXT.encode(each.getValue()), -1))
                .toList());
        awaitProcessed();
    }

    void delete(String key) {
        if (client.exists(root + "/" + key).isPresent()) {
            client.deleteRecursively(root + "/" + key);
        }
        awaitProcessed();
    }

    private void write(String key, String value) {
        try {
            client.set(root + "/" + key, Codec.TEXT.encode(value));
        } catch (NoNodeException e) {
            client.create(root + "/" + key, Codec.TEXT.encode(value), CreateOptions.PERSISTENT.withParents());
        }
    }

    /** The first tick may arrive together with the change. The second one is visible only after both were processed. */
    private void awaitProcessed() {
        for (int i = 0; i < 2; i++) {
            String tick = String.valueOf(++ticks);
            write("tick", tick);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> tick.equals(context.getEnvironment().getProperty("tick")));
        }
    }

    @Override
    public void close() {
        context.close();
    }
}
