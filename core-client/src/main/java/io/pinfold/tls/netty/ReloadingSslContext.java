package io.pinfold.tls.netty;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.internal.TlsManagers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TLS context that follows its files. Thread-safe: a volatile write publishes the latest context; only one thread at
 * a time may call {@link #refresh}. Handshakes are computed on separate threads, so that they do not block the event
 * loop.
 */
public final class ReloadingSslContext implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);
    /** How long a handshake may take. */
    public static final int HANDSHAKE_MILLIS = 10_000;

    private static final int THREADS = 2;
    /** How long before its end a certificate should have been replaced. */
    private static final Duration EARLY = Duration.ofDays(21);

    private static final Duration REMINDER = Duration.ofDays(1);

    private final Clock clock;
    private final TlsConfig config;
    private final boolean server;
    private final ThreadPoolExecutor arithmetic;
    private volatile Loaded loaded;
    private String trouble = "";
    private Instant reminded = Instant.MIN;

    private record Loaded(
            List<Object> stamps,
            SslContext context,
            @Nullable OwnCertificate own) {}

    /** @param clock tells whether certificates are valid */
    ReloadingSslContext(TlsConfig config, boolean server, Clock clock) throws IOException {
        this(config, server, clock, new DefaultThreadFactory("pinfold-tls", true));
    }

    private ReloadingSslContext(TlsConfig config, boolean server, Clock clock, ThreadFactory threads)
            throws IOException {
        this.arithmetic =
                new ThreadPoolExecutor(THREADS, THREADS, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
        this.clock = clock;
        this.config = config;
        this.server = server;
        this.arithmetic.allowCoreThreadTimeOut(true);
        this.loaded = load(Instant.MIN); // a member must be able to start while its files are being renewed
    }

    /**
     * Reads the files. Blocks.
     *
     * @throws IOException if a file cannot be read or is invalid; the message names it
     */
    public static ReloadingSslContext forServer(TlsConfig config) throws IOException {
        if (config.certificates() == null || config.key() == null) {
            throw new IOException("A TLS server requires a certificate and its private key");
        }
        return new ReloadingSslContext(config, true, Clock.systemUTC());
    }

    /** Like {@link #forServer}, for a client. */
    public static ReloadingSslContext forClient(TlsConfig config) throws IOException {
        return new ReloadingSslContext(config, false, Clock.systemUTC());
    }

    /** Like {@link #forClient(TlsConfig)}, with the caller's threads for handshakes. */
    public static ReloadingSslContext forClient(TlsConfig config, ThreadFactory threads) throws IOException {
        return new ReloadingSslContext(config, false, Clock.systemUTC(), threads);
    }

    /**
     * Reads the files again if one of them changed. If nobody would accept the new certificate, or the files are invalid, the
     * previous context stays in use. Warns before the certificate in use expires. Blocks.
     */
    public void refresh() {
        try {
            if (!stamps().equals(loaded.stamps)) {
                Loaded changed = load(clock.instant());
                if (changed.own != null) {
                    changed.own.checkValidity(clock.instant());
                }
                loaded = changed;
                trouble = "";
                reminded = Instant.MIN;
                LOG.info("tls-reloaded files={}", config);
            }
        } catch (IOException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(trouble)) {
                trouble = problem;
                LOG.warn("tls-not-reloaded reason={}; the previous files stay in use", problem);
            }
        }
        remind();
    }

    private void remind() {
        OwnCertificate own = loaded.own;
        Instant now = clock.instant();
        if (own != null && now.isAfter(own.ends().minus(EARLY)) && now.isAfter(reminded.plus(REMINDER))) {
            reminded = now;
            LOG.warn(
                    "tls-certificate-ends files={} end={} reason=connections fail after that; replace the certificate",
                    own.files(),
                    own.ends());
        }
    }

    /** {@return when the certificate in use expires; null if this end has none} */
    public @Nullable Instant certificateEnd() {
        OwnCertificate own = loaded.own;
        return own == null ? null : own.ends();
    }

    /** {@return the TLS handler for a connection that this server accepted} */
    public SslHandler accepted(ByteBufAllocator allocator) {
        return withDeadline(loaded.context.newHandler(allocator, arithmetic));
    }

    /** {@return an engine with the current keys, for a server that schedules its handshakes itself} */
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return loaded.context.newEngine(allocator);
    }

    /** {@return the TLS handler for a connection to a host; verifies its name if the configuration requires that} */
    public SslHandler connected(ByteBufAllocator allocator, String host, int port) {
        SslHandler handler = loaded.context.newHandler(allocator, host, port, arithmetic);
        // Netty 4.2 verifies by default, and older versions of 4.1 have no option for it. The JDK would ignore null
        // here.
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(config.hostNamesCompared() ? "HTTPS" : "");
        handler.engine().setSSLParameters(parameters);
        return withDeadline(handler);
    }

    /** {@return the keys for sockets that Netty does not open} */
    public SSLContext javaContext() {
        return ((JdkSslContext) loaded.context).context();
    }

    /** {@return the handler behind that of {@link #accepted} or {@link #connected}, for a peer with this host name or address} */
    public TlsReadyHandler ready(String host, Consumer<String> onRefusal) {
        return new TlsReadyHandler(onRefusal, session -> problem(session, host));
    }

    private String problem(SSLSession session, String host) {
        X509Certificate certificate = TlsReadyHandler.certificateOf(session);
        if (certificate != null && hasExpiredSince(session.getCreationTime(), certificate)) {
            return "the certificate expired at " + certificate.getNotAfter().toInstant();
        }
        if (server) {
            boolean other = config.clientAddressesCompared()
                    && certificate != null
                    && !CertificateNames.match(certificate, host);
            return other ? "the client's certificate does not contain its address " + host : "";
        }
        boolean named = NetUtil.createByteArrayFromIpAddressString(host) == null;
        return named && config.hostNamesCompared() && !CertificateNames.hasHosts(certificate)
                ? "the certificate has no host name among its subject alternative names"
                : "";
    }

    /** The JDK resumes a session for a day, and does not check its certificate again. */
    private boolean hasExpiredSince(long sessionMillis, X509Certificate certificate) {
        long end = certificate.getNotAfter().getTime();
        return sessionMillis <= end && end < clock.millis();
    }

    private static SslHandler withDeadline(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS);
        return handler;
    }

    private List<Object> stamps() throws IOException {
        List<Object> stamps = new ArrayList<>();
        for (@Nullable Path file : new Path[] {config.certificates(), config.key(), config.trust(), config.revoked()}) {
            if (file == null) {
                continue;
            }
            if (!Files.isReadable(file)) {
                throw new IOException("TLS needs the file " + file + ", which "
                        + (Files.exists(file) ? "cannot be read" : "does not exist"));
            }
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            stamps.add(now.lastModifiedTime() + "/" + now.size() + "/" + now.fileKey());
        }
        Supplier<TlsManagers> managers = config.managers();
        if (managers != null && !stamps.isEmpty()) {
            throw new IOException("TLS has both managers and files (" + config + "). Use only one of the two");
        }
        return managers == null ? stamps : List.of(managers.get());
    }

    /** @param now revocation lists that expired before this time do not count */
    private Loaded load(Instant now) throws IOException {
        List<Object> before = stamps(); // a file that changes during this method is read again later
        OwnCertificate own = config.certificates() == null ? null : OwnCertificate.read(config);
        SslContextBuilder builder = server
                ? SslContextBuilder.forServer(Objects.requireNonNull(own).keys())
                : SslContextBuilder.forClient().keyManager(own == null ? null : own.keys());
        Path trust = config.trust();
        if (trust == null && config.revoked() != null) {
            throw new IOException("A revocation list requires a trust store with the authorities that issued it");
        } else if (trust != null && !(server && config.clients() == TlsConfig.PeerCertificate.NOT_ASKED)) {
            builder.trustManager(TlsFiles.trusting(trust, config, now));
        }
        if (!before.isEmpty() && before.get(0) instanceof TlsManagers managers) {
            builder.keyManager(managers.keys()).trustManager(managers.trust());
        }
        builder.sslProvider(SslProvider.JDK).protocols(config.protocols());
        if (!config.ciphers().isEmpty()) {
            builder.ciphers(config.ciphers());
        }
        if (server) {
            builder.clientAuth(
                    switch (config.clients()) {
                        case NOT_ASKED -> ClientAuth.NONE;
                        case WANTED -> ClientAuth.OPTIONAL;
                        case NEEDED -> ClientAuth.REQUIRE;
                    });
        }
        SslContext context = builder.build();
        if (server && own != null) {
            own.checkServes(context);
        }
        return new Loaded(before, context, own);
    }

    /** Stops the threads for handshakes; established connections do not need them. */
    @Override
    public void close() {
        arithmetic.shutdown();
    }
}
