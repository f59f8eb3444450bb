package io.pinfold.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A released Apache ZooKeeper server in a child JVM, for tests that compare behaviour. It runs the release on the class
 * path of the test ({@code org.apache.zookeeper:zookeeper} with {@code metrics-core}, {@code snappy-java} and
 * {@code commons-cli}). It listens only on the loopback interface, keeps its data in a temporary directory until
 * {@link #close()}, and keeps its port across restarts.
 *
 * <p>Not thread-safe; the port may be read from any thread.
 */
public final class ApacheZooKeeper implements AutoCloseable {
    private static final String MAIN = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration PROBE_TIMEOUT = Duration.ofMillis(500);
    private static final Duration PROBE_PAUSE = Duration.ofMillis(20);

    private final Path directory;
    private final int port;
    private final List<Path> jars;
    private final List<String> jvmOptions;
    private ChildProcess process;

    private ApacheZooKeeper(
            List<Path> jars, Map<String, String> settings, Map<String, String> properties, List<String> options) {
        this.jars = jars;
        directory = ScratchDirectory.create("apache-zookeeper");
        port = FreePort.pick();
        writeFiles(settings);
        jvmOptions = new ArrayList<>();
        jvmOptions.add("-Dlogback.configurationFile=" + directory.resolve("logback.xml"));
        properties.forEach((key, value) -> jvmOptions.add("-D" + key + "=" + value));
        jvmOptions.addAll(options);
        process = launch();
    }

    /** {@return a running server with the default settings of this class} */
    public static ApacheZooKeeper start() {
        return builder().start();
    }

    /** {@return a builder with the default settings: ticks of 500 ms, session timeouts of 1 to 60 s, no fsync} */
    public static Builder builder() {
        return new Builder();
    }

    /** {@return the client port on the loopback interface} */
    public int port() {
        return port;
    }

    /** {@return the process id, which changes with each start} */
    public long pid() {
        return process.pid();
    }

    /** {@return the connect string for clients} */
    public String connectString() {
        return "127.0.0.1:" + port;
    }

    /** {@return the data directory, which exists until {@link #close()}; a setting may override it} */
    public Path dataDirectory() {
        return directory.resolve("data");
    }

    /** Kills the server like {@code kill -9}. Its data stays. */
    public void kill() {
        process.kill();
    }

    /**
     * Starts the server again with its data and port, after killing it if it is still running; returns when it serves
     * clients.
     */
    public void restart() {
        process.kill();
        process = launch();
    }

    /** {@return the end of the server's output since its last start} */
    public String output() {
        return process.output();
    }

    /** Kills the server and deletes its data. */
    @Override
    public void close() {
        process.kill();
        ScratchDirectory.delete(directory);
    }

    private ChildProcess launch() {
        ChildProcess started = ChildProcess.start(
                jars, jvmOptions, MAIN, List.of(directory.resolve("zoo.cfg").toString()));
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!ServingProbe.succeeds(port, PROBE_TIMEOUT)) {
            if (started.awaitExit(PROBE_PAUSE) || System.nanoTime() > deadline) {
                started.kill();
                throw started.failure("Apache ZooKeeper does not serve clients on port " + port);
            }
        }
        return started;
    }

    private void writeFiles(Map<String, String> settings) {
        StringBuilder config = new StringBuilder();
        String dataDir = directory.resolve("data").toString();
        config.append("dataDir=").append(dataDir.replace("\\", "\\\\")).append('\n');
        config.append("clientPortAddress=127.0.0.1\nclientPort=").append(port).append('\n');
        settings.forEach(
                (key, value) -> config.append(key).append('=').append(value).append('\n'));
        try {
            Files.writeString(directory.resolve("zoo.cfg"), config);
            if (settings.containsKey("server.1")) {
                Files.writeString(Files.createDirectories(dataDirectory()).resolve("myid"), "1\n");
            }
            Files.writeString(directory.resolve("logback.xml"), LOGBACK);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Logback logs everything by default, which makes the server several times slower. The two loggers print long
     * messages about invalid requests.
     */
    private static final String LOGBACK = """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
          </appender>
          <logger name="org.apache.zookeeper.server.PrepRequestProcessor" level="OFF"/>
          <logger name="org.apache.zookeeper.server.FinalRequestProcessor" level="OFF"/>
          <root level="WARN"><appender-ref ref="out"/></root>
        </configuration>
        """;

    /** The settings of a new server. Not thread-safe. */
    public static final class Builder {
        private final Map<String, String> settings = new LinkedHashMap<>();
        private final Map<String, String> properties = new LinkedHashMap<>();
        private final List<String> options = new ArrayList<>();
        private final List<Path> jars = new ArrayList<>();

        private Builder() {
            setting("tickTime", "500");
            setting("minSessionTimeout", "1000");
            setting("maxSessionTimeout", "60000");
            setting("maxClientCnxns", "0");
            setting("admin.enableServer", "false");
            setting("4lw.commands.whitelist", "*");
            setting("forceSync", "no");
        }

        /**
         * Sets the tick, the interval at which the server looks for expired sessions.
         *
         * @param tick the tick, in whole milliseconds
         * @return this builder
         */
        public Builder tickTime(Duration tick) {
            return setting("tickTime", Long.toString(tick.toMillis()));
        }

        /**
         * Sets whether the server fsyncs its log before it acknowledges a write.
         *
         * @param force whether it fsyncs
         * @return this builder
         */
        public Builder forceSync(boolean force) {
            return setting("forceSync", force ? "yes" : "no");
        }

        /**
         * Makes the server the leader of an ensemble without other members, instead of a standalone server.
         *
         * @return this builder
         */
        public Builder leading() {
            setting("standaloneEnabled", "false");
            setting("initLimit", "10");
            setting("syncLimit", "10");
            return setting("server.1", "127.0.0.1:" + FreePort.pick() + ":" + FreePort.pick());
        }

        /**
         * Sets one line of the server's zoo.cfg.
         *
         * @param key the key
         * @param value the value
         * @return this builder
         */
        public Builder setting(String key, String value) {
            settings.put(key, value);
            return this;
        }

        /**
         * Sets a system property of the server's JVM, for settings that zoo.cfg does not support.
         *
         * @param key the key
         * @param value the value
         * @return this builder
         */
        public Builder systemProperty(String key, String value) {
            properties.put(key, value);
            return this;
        }

        /**
         * Adds options for the server's JVM, which override those for a fast start.
         *
         * @param more the options
         * @return this builder
         */
        public Builder jvmOptions(List<String> more) {
            options.addAll(more);
            return this;
        }

        /**
         * Starts another release than the one on the class path, by putting its jars first. Releases before 3.8 also
         * need the property {@code zookeeper.jmx.log4j.disable}, which this method sets.
         *
         * @param released the jars {@code zookeeper} and {@code zookeeper-jute} of the release
         * @return this builder
         */
        public Builder jars(List<Path> released) {
            jars.addAll(released);
            return systemProperty("zookeeper.jmx.log4j.disable", "true");
        }

        /** {@return a running server with these settings} */
        public ApacheZooKeeper start() {
            return new ApacheZooKeeper(List.copyOf(jars), settings, properties, options);
        }
    }
}
