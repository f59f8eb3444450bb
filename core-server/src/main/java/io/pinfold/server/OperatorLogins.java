package io.pinfold.server;

import io.pinfold.AuthId;
import io.pinfold.client.net.ServerConnection;
import io.pinfold.client.net.ServerConnectionListener;
import io.pinfold.server.admin.ConsoleProvider;
import io.pinfold.server.admin.Operator;
import io.pinfold.server.engine.AuditLine;
import io.pinfold.server.engine.Policy;
import io.pinfold.server.transport.ClientAcceptor;
import io.pinfold.server.transport.LocalClient;
import io.pinfold.server.transport.LoginOptions;
import io.pinfold.server.transport.NodeLoop;
import io.pinfold.tls.TlsConfig;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** How people log in at the port for operators: as the clients of the server do, as far as a browser can. Thread-safe. */
final class OperatorLogins implements ConsoleProvider.People, Operator.Login {
    private final NodeLoop node;
    private final ClientAcceptor acceptor;
    private final Policy.Login digests;
    private final LoginOptions logins;
    /** One of these schemes is needed; empty for none. */
    private final Set<String> required;
    /** The schemes of the identities that a password gives. */
    private final Set<String> ofPasswords = new TreeSet<>();

    private final boolean asksForCertificates;
    /** Whether every client needs a certificate. Anybody can invent a digest identity, so that cannot stand in for one. */
    private final boolean needsRealLogin;

    OperatorLogins(ServerConfig config, NodeLoop node, ClientAcceptor acceptor) {
        this.node = node;
        this.acceptor = acceptor;
        this.digests = config.policy().values().login();
        this.logins = config.security().logins();
        this.required = digests.requiredSchemes();
        if (!digests.digestAlgorithm().isEmpty()) {
            ofPasswords.add("digest");
        }
        if (!logins.saslUsers().isEmpty()) {
            ofPasswords.add("sasl");
        }
        TlsConfig tls = config.adminTls();
        this.asksForCertificates = tls != null && tls.clients() != TlsConfig.PeerCertificate.NOT_ASKED;
        TlsConfig clients = config.security().clients();
        this.needsRealLogin = !config.security().plainPort()
                && clients != null
                && clients.clients() == TlsConfig.PeerCertificate.NEEDED;
    }

    @Override
    public boolean areServedUnknown() {
        return requiresNoScheme() && !needsRealLogin;
    }

    @Override
    public @Nullable InetSocketAddress clientAddress() {
        return acceptor.address();
    }

    /** {@return whether a client that can connect is served without an identity} */
    boolean requiresNoScheme() {
        return required.isEmpty() || required.contains("ip");
    }

    private boolean isEnough(Set<String> schemes) {
        return !schemes.isEmpty() && (requiresNoScheme() || schemes.stream().anyMatch(required::contains));
    }

    @Override
    public boolean havePasswords() {
        boolean canVerify =
                ofPasswords.contains("sasl") || !digests.superDigest().isEmpty();
        return isEnough(ofPasswords) && (canVerify || !needsRealLogin);
    }

    @Override
    public String obstacle(ConsoleProvider.Visitor visitor) {
        if (havePasswords() || visitor.certificate() != null && isEnough(Set.of("x509"))) {
            return "";
        }
        if (needsRealLogin && (requiresNoScheme() || isEnough(ofPasswords))) {
            return "the clients of this server need a certificate, so the console accepts only known users; set"
                    + " pinfold.saslUsersFile or pinfold.superPasswordFile"
                    + (requiresNoScheme() ? ", or log in with a certificate (admin.needClientAuth=true)" : "");
        }
        if (ofPasswords.isEmpty() && requiresNoScheme()) {
            return "this server accepts no passwords, because DigestAuthenticationProvider.enabled is false; set"
                    + " pinfold.saslUsersFile";
        }
        return "this server serves only clients that authenticate by " + String.join(" or ", required)
                + (asksForCertificates
                        ? ", and the browser showed no certificate"
                        : "; to log in with the certificate of your browser, set admin.forceHttps=true and"
                                + " admin.needClientAuth=true");
    }

    @Override
    public List<AuthId> identify(ConsoleProvider.Visitor visitor, String user, String password) {
        List<AuthId> identities = new ArrayList<>(logins.ownerOf(visitor.certificate()));
        if (!user.isEmpty()) {
            List<AuthId> known = identify(user, password);
            if (known.isEmpty()) {
                return List.of();
            }
            identities.addAll(known);
        }
        if (needsRealLogin && identities.stream().allMatch(id -> id.scheme().equals("digest"))) {
            return List.of();
        }
        if (!requiresNoScheme() && identities.stream().noneMatch(id -> required.contains(id.scheme()))) {
            throw new IllegalArgumentException(
                    "this server serves only clients that authenticate by " + String.join(" or ", required) + ", which "
                            + (user.isEmpty() ? "this certificate" : user) + " does not");
        }
        return identities;
    }

    /**
     * {@return who somebody with a user name and a password is; nobody if the password is wrong} Where a file has the users, only they and
     * the super user have passwords. Otherwise each password makes an identity, as for clients.
     */
    private List<AuthId> identify(String user, String password) {
        AuthId digest = digests.digestOf((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        boolean isSuper = digest != null && digests.isSuper(digest);
        String expected = logins.saslUsers().get(user);
        boolean isSasl = expected != null
                && MessageDigest.isEqual(
                        expected.getBytes(StandardCharsets.UTF_8), password.getBytes(StandardCharsets.UTF_8));
        if (!isSasl && !isSuper && !logins.saslUsers().isEmpty()) {
            return List.of();
        }
        List<AuthId> identities = new ArrayList<>();
        if (isSuper || isSasl && logins.saslSuperUsers().contains(user)) {
            identities.add(LoginOptions.SUPER);
        }
        if (digest != null) {
            identities.add(digest);
        }
        if (isSasl) {
            identities.add(new AuthId("sasl", user));
        }
        return identities;
    }

    @Override
    public boolean admits(String address, @Nullable X509Certificate certificate, String credentials) {
        int colon = credentials.indexOf(':');
        String user = colon < 0 ? "" : credentials.substring(0, colon);
        boolean isSuper = logins.ownerOf(certificate).contains(LoginOptions.SUPER)
                || colon > 0 && identify(user, credentials.substring(colon + 1)).contains(LoginOptions.SUPER);
        if (!isSuper) {
            AuditLine line = new AuditLine().with("user", user).with("ip", address);
            audit(
                    AuditLine.Kind.SECURITY,
                    line.with("operation", "authenticate").with("scheme", "http"),
                    AuditLine.Result.FAILURE);
        }
        return isSuper;
    }

    @Override
    public ServerConnection connect(
            String address, List<AuthId> proven, Executor loop, ServerConnectionListener listener) {
        return new LocalClient(node, acceptor, address, proven, loop, listener).connect();
    }

    @Override
    public void audit(AuditLine.Kind kind, AuditLine line, AuditLine.Result result) {
        node.auditLog().write(kind, line, result);
    }
}
