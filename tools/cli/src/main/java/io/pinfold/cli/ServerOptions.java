package io.pinfold.cli;

import io.pinfold.client.ClientBuilder;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.net.SocketEnvironment;
import io.pinfold.shell.Arguments;
import io.pinfold.shell.Connector;
import io.pinfold.shell.DurationConverter;
import io.pinfold.tls.TlsConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** Which servers a command talks to, and how. Confined to the thread that runs the command. */
final class ServerOptions implements Connector {
    /** Where the servers are, for commands and for what they start. */
    static final String SERVERS = "PINFOLD_SERVERS";

    private static final int LONGEST_REPLY = 1 << 28;

    private final Arguments arguments = Arguments.shared();
    private final Supplier<String> servers = arguments.add(Arguments.option(
                    "HOST:PORT,...",
                    "Servers, Pinfold or Apache ZooKeeper; default: $PINFOLD_SERVERS, or 127.0.0.1:2181.",
                    "-s",
                    "--connect")
            .defaultValue("${env:PINFOLD_SERVERS:-127.0.0.1:2181}"));
    private final Supplier<Duration> sessionTimeout = time("Session timeout; default 20s.", "20s", "--session-timeout");
    private final Supplier<Duration> connectTimeout =
            time("Timeout for the first connection; default 10s.", "10s", "--connect-timeout");
    private final SecurityOptions security = new SecurityOptions(arguments);

    /** Whether the process ends after a few answers, so that a quick start counts. */
    private final boolean isShort;

    ServerOptions() {
        this(false);
    }

    private ServerOptions(boolean isShort) {
        this.isShort = isShort;
    }

    private Supplier<Duration> time(String description, String otherwise, String name) {
        return arguments.add(Arguments.option("TIME", description, name)
                .type(Duration.class)
                .converters(new DurationConverter())
                .defaultValue(otherwise));
    }

    /** {@return the options of a command that ends after a few answers} */
    static ServerOptions ofShortCommand() {
        return new ServerOptions(true);
    }

    /** {@return what commands that this one starts need to talk to the same servers as the same somebody} */
    Map<String, String> environment() {
        Map<String, String> environment = security.environment();
        environment.put(SERVERS, servers.get());
        return environment;
    }

    @Override
    public CommandSpec options() {
        return arguments.spec();
    }

    @Override
    public String servers() {
        return servers.get();
    }

    /** {@return a client that has a session and its identities} */
    PinfoldClient connect(String name) {
        return connect(named(name, servers.get()));
    }

    @Override
    public @Nullable TlsConfig tls() {
        return security.tls();
    }

    @Override
    public List<String> identities() {
        return security.identities();
    }

    @Override
    public PinfoldClient connect(String name, @Nullable String others, boolean isReadOnly) {
        return connect(ofCommand(name, others == null ? servers.get() : others).readOnly(isReadOnly));
    }

    @Override
    public PinfoldClient connectForLongRequests(String name) {
        return connect(ofCommand(name, servers.get()).maxRequestBytes(Integer.MAX_VALUE));
    }

    /** Leaves no ephemeral znode behind. */
    private static ClientBuilder ofCommand(String name, String servers) {
        return named(name, servers).closeAtShutdown();
    }

    /** Accepts replies that are large enough for a million names of children. */
    private static ClientBuilder named(String name, String servers) {
        return PinfoldClient.builder(servers).name(name).maxReplyBytes(LONGEST_REPLY);
    }

    /** {@return the settings of a client that need no session} */
    ClientBuilder settings() {
        ClientBuilder settings = PinfoldClient.builder(servers.get());
        security.prepare(settings);
        return settings;
    }

    private PinfoldClient connect(ClientBuilder settings) {
        settings.sessionTimeout(sessionTimeout.get());
        security.prepare(settings);
        PinfoldClient client =
                isShort && security.tls() == null ? settings.build(new SocketEnvironment()) : settings.build();
        boolean usable = false;
        try {
            client.awaitConnected(connectTimeout.get());
            security.identify(client);
            usable = true;
            return client;
        } finally {
            if (!usable) {
                client.close();
            }
        }
    }
}
