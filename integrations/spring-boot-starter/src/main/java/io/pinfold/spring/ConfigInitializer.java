package io.pinfold.spring;

import io.pinfold.client.Blocking;
import io.pinfold.client.PinfoldClient;
import io.pinfold.config.ConfigTree;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/** Adds the properties below {@code pinfold.config.root} before there are beans. Stateless. */
final class ConfigInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    /** The name of the {@link ConfigTree}. */
    static final String BEAN = "pinfoldConfig";

    /** Other addresses for the client of the configuration, so that a test's faults hit only the application's client. */
    record Servers(String connectString) {
        static final String BEAN = "pinfoldConfigServers";
    }

    /** Called by Spring. */
    ConfigInitializer() {}

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        PinfoldProperties properties =
                Binder.get(environment).bind("pinfold", PinfoldProperties.class).orElse(null);
        MutablePropertySources sources = environment.getPropertySources();
        if (properties == null || properties.config().root() == null || sources.contains(ConfigProperties.NAME)) {
            return;
        }

        if (environment.getProperty("pinfold.embedded.enabled", Boolean.class, false)) {
            throw new IllegalStateException("pinfold.config.root needs servers that run before the application does:"
                    + " remove it, or set pinfold.servers instead of pinfold.embedded.enabled");
        }
        if (properties.servers() == null || properties.servers().equalsIgnoreCase("false")) { // as for the beans
            if (environment.getProperty(ProtectionCheck.ALLOWED, Boolean.class, false)) {
                return;
            }
            throw new IllegalStateException(
                    "The configuration " + properties.config().root()
                            + " of pinfold.config.root cannot be loaded without servers: set pinfold.servers to their addresses,"
                            + " host:port,host:port. For development, " + ProtectionCheck.ALLOWED
                            + "=true lets the application start without it.");
        }
        if (Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            return; // a build has no servers, and must not depend on what they hold
        }
        ClientTls tls = new ClientTls(environment, null);
        String servers = context.getBeanFactory().getSingleton(Servers.BEAN) instanceof Servers own
                ? own.connectString()
                : properties.servers();
        PinfoldClient client = ClientFactory.create(servers, properties, "config", Stream.of(tls));
        ConfigTree tree;
        try {
            tree = read(client, properties.config());
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
        install(context, client, tree, tls);
    }

    /** Lets a context follow a loaded configuration, and close it with its client. */
    static void install(ConfigurableApplicationContext context, PinfoldClient client, ConfigTree tree, ClientTls tls) {
        ConfigProperties.Origin origin = new ConfigProperties.Origin(
                context.getEnvironment().getProperty("pinfold.servers", ""),
                tree.snapshot().root());
        LoadedConfig config = new LoadedConfig(client, new ConfigProperties(tree, origin, tls));
        config.addTo(context);
        if (CloudBootstrap.isBootstrapContext(context)) {
            CloudBootstrap.keepForChild(context, config);
        } else if (!CloudBootstrap.isRefreshContext(context)) {
            config.followIn(context);
        }
    }

    private static ConfigTree read(PinfoldClient client, PinfoldProperties.Config config) {
        String root = String.valueOf(config.root());
        ConfigTree.Builder builder = ConfigTree.builder(client, root);
        String file = config.lastGood();
        if (file != null) {
            builder.lastGood(Path.of(file)).saveOnlyAccepted();
        }
        ConfigTree tree = builder.build();
        try {
            Blocking.get(tree.ready(), Blocking.toNanos(config.timeout()));
        } catch (TimeoutException e) {
            if (tree.snapshot().entries().isEmpty()) {
                throw new IllegalStateException(
                        "No server answered within " + config.timeout().toMillis() + " ms, so the configuration " + root
                                + " cannot be loaded. "
                                + (file == null
                                        ? "Set pinfold.config.last-good to a file to start with the last known configuration"
                                        : "The file " + file
                                                + " of pinfold.config.last-good has no saved configuration yet. It is written"
                                                + " when an instance has started with a reachable server"),
                        e);
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("The configuration " + root + " could not be read", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while the configuration " + root + " was read", e);
        }
        return tree;
    }
}
