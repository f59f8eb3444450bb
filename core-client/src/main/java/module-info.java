import org.jspecify.annotations.NullMarked;

/** Values, wire protocol, client and recipe framework of Pinfold. */
@NullMarked
@SuppressWarnings("module") // the modules named in qualified exports are built later
module io.pinfold.client {
    requires static org.jspecify;
    requires java.management;
    requires java.security.jgss;
    requires java.security.sasl;
    requires static jdk.jfr;
    requires static micrometer.core;
    requires org.slf4j;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.transport;
    requires io.netty.handler;

    exports io.pinfold;
    exports io.pinfold.client;
    exports io.pinfold.client.jmx;
    exports io.pinfold.client.micrometer;
    exports io.pinfold.framework;
    exports io.pinfold.tls;
    exports io.pinfold.evidence to
            io.pinfold.config,
            io.pinfold.election,
            io.pinfold.embedded,
            io.pinfold.engine,
            io.pinfold.groups,
            io.pinfold.health,
            io.pinfold.locks,
            io.pinfold.migration,
            io.pinfold.queue,
            io.pinfold.server,
            io.pinfold.watchdog;
    exports io.pinfold.client.net to
            io.pinfold.console,
            io.pinfold.health,
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.internal to
            io.pinfold.config,
            io.pinfold.election,
            io.pinfold.groups,
            io.pinfold.locks,
            io.pinfold.queue,
            io.pinfold.watchdog;
    exports io.pinfold.internal.core to
            io.pinfold.config,
            io.pinfold.election,
            io.pinfold.groups,
            io.pinfold.locks,
            io.pinfold.queue,
            io.pinfold.watchdog;
    exports io.pinfold.internal.jfr to
            io.pinfold.election;
    exports io.pinfold.internal.lease to
            io.pinfold.config,
            io.pinfold.election,
            io.pinfold.groups,
            io.pinfold.locks,
            io.pinfold.queue;
    exports io.pinfold.internal.shutdown to
            io.pinfold.config,
            io.pinfold.election,
            io.pinfold.groups,
            io.pinfold.locks,
            io.pinfold.queue;
    exports io.pinfold.internal.text to
            io.pinfold.console,
            io.pinfold.server;
    exports io.pinfold.kerberos to
            io.pinfold.migration,
            io.pinfold.server;
    exports io.pinfold.mistakes to
            io.pinfold.election,
            io.pinfold.locks,
            io.pinfold.queue;
    exports io.pinfold.netty to
            io.pinfold.server;
    exports io.pinfold.tls.netty to
            io.pinfold.server,
            io.pinfold.testing;
    exports io.pinfold.wire to
            io.pinfold.engine,
            io.pinfold.migration,
            io.pinfold.server,
            io.pinfold.testing;
}
