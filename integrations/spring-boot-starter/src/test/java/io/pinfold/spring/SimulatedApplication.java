package io.pinfold.spring;

import io.pinfold.Op;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import io.pinfold.framework.Codec;
import io.pinfold.testing.kit.SimulatedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** A context with live configuration on a simulated ensemble, and its operator. Settings are written as {@code key=value}. */
final class SimulatedApplication {
    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final PinfoldClient client;
    final ConfigTree tree;
    final LiveProperties properties;
    private final SimulatedEnsemble ensemble;
    private final PinfoldClient operator;
    private final ConfigTree writer;

    /** Creates the beans. They follow changes after {@link #start}. */
    SimulatedApplication(SimulatedEnsemble ensemble, Class<?> beans, String... settings) throws InterruptedException {
        this.ensemble = ensemble;
        this.operator = ensemble.client("operator");
        this.writer =
                ConfigTree.builder(operator, "/config").leaveOut(key -> true).build();
        publish(settings);
        this.client = ensemble.client("application");
        this.tree = ConfigTree.at(client, "/config");
        tree.awaitReady(Duration.ofMinutes(1));
        RandomValuePropertySource.addToEnvironment(context.getEnvironment());
        ConfigurationPropertySources.attach(context.getEnvironment());
        ConfigInitializer.install(context, client, tree, new ClientTls(context.getEnvironment(), null));
        settle();
        context.register(beans);
        context.refresh();
        this.properties = context.getBean(LiveProperties.class);
    }

    SimulatedApplication start() {
        properties.start();
        return this;
    }

    ConfigProperties source() {
        return (ConfigProperties) Objects.requireNonNull(
                context.getEnvironment().getPropertySources().get(ConfigProperties.NAME));
    }

    <T> Live<T> follow(Class<T> type) {
        return Live.follow(context, type);
    }

    /** Writes settings in one transaction. */
    void publish(String... settings) {
        Map<String, byte[]> data = new TreeMap<>();
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            data.put(parts[0], Codec.TEXT.encode(parts[1]));
        }
        writer.publish(data);
    }

    /** Writes settings in one transaction, and lets the application process them. */
    void change(String... settings) throws InterruptedException {
        publish(settings);
        settle();
    }

    /** Applies operations in one transaction, without waiting for the application. */
    void transact(List<Op> operations) {
        operator.multi(operations);
    }

    void delete(String key) throws InterruptedException {
        if (operator.exists("/config/" + key).isPresent()) {
            operator.deleteRecursively("/config/" + key);
        }
        settle();
    }

    private void settle() throws InterruptedException {
        ensemble.advance(Duration.ofSeconds(2));
    }
}
