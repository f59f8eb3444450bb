package io.pinfold.server.learner;

import io.pinfold.kerberos.JaasSection;
import io.pinfold.kerberos.KerberosTickets;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.LoginException;
import javax.security.sasl.RealmCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.jspecify.annotations.Nullable;

/**
 * Proves to the leader of a ZooKeeper ensemble that this server may follow, as its own servers do: with SASL, before anything else is said.
 * Immutable; logins block.
 */
final class LearnerLogin {
    private static final String ENABLED = "quorum.auth.enableSasl";
    private static final String SECTION = "quorum.auth.learner.saslLoginContext";
    private static final String PRINCIPAL = "quorum.auth.kerberos.servicePrincipal";

    private static final long MAGIC = -0xa0dbcafecafe1234L;
    private static final int IN_PROGRESS = 0;
    private static final int SUCCESS = 1;
    private static final byte[] NOTHING = {};

    private final JaasSection section;
    private final String principal;

    private LearnerLogin(JaasSection section, String principal) {
        this.section = section;
        this.principal = principal;
    }

    /**
     * {@return the login that servers want; null if they want none}
     *
     * @param entries their configuration; what it leaves open, the system properties of ZooKeeper say
     * @throws IOException if this process does not know how to log in
     */
    static @Nullable LearnerLogin of(Map<String, String> entries) throws IOException {
        if (!Boolean.parseBoolean(value(entries, ENABLED, "false"))) {
            return null;
        }
        String name = value(entries, SECTION, "QuorumLearner");
        JaasSection section = JaasSection.find(name);
        if (section == null || section.kerberos() == null && section.password() == null) {
            throw new IOException("the servers have " + ENABLED + "=true, and this process has no section " + name
                    + " to log in with: pass the jaas.conf of one of them with -D" + JaasSection.FILE);
        }
        return new LearnerLogin(section, value(entries, PRINCIPAL, "zkquorum/localhost"));
    }

    private static String value(Map<String, String> entries, String key, String preset) {
        return entries.getOrDefault(key, System.getProperty("zookeeper." + key, preset));
    }

    /** Logs in on a new connection. */
    void prove(Socket socket, String host) throws IOException {
        Map<String, String> password = section.password();
        try {
            if (section.kerberos() == null && password != null) {
                exchange(socket, passwordLogin(password));
            } else {
                Subject.callAs(section.login(), () -> {
                    exchange(socket, kerberosLogin(host));
                    return true;
                });
            }
        } catch (LoginException | CompletionException | SaslException e) {
            throw new IOException("the SASL login failed: " + KerberosTickets.reason(e), e);
        }
    }

    private @Nullable SaslClient kerberosLogin(String configured) throws IOException {
        boolean canonicalizes = Boolean.getBoolean("zookeeper.kerberos.canonicalizeHostNames");
        String host = canonicalizes ? KerberosTickets.canonicalName(configured) : configured;
        String[] parts = principal.split("[/@]");
        String named = parts.length < 2 || parts[1].equals("_HOST") ? host.toLowerCase(Locale.ROOT) : parts[1];
        return Sasl.createSaslClient(new String[] {"GSSAPI"}, null, parts[0], named, Map.of(), null);
    }

    private static @Nullable SaslClient passwordLogin(Map<String, String> options) throws SaslException {
        String user = options.getOrDefault("username", "");
        String password = options.getOrDefault("password", "");
        return Sasl.createSaslClient(
                new String[] {"DIGEST-MD5"}, user, "zookeeper-quorum", "zk-quorum-sasl-md5", Map.of(), callbacks -> {
                    for (Callback callback : callbacks) {
                        if (callback instanceof NameCallback name) {
                            name.setName(user);
                        } else if (callback instanceof PasswordCallback wanted) {
                            wanted.setPassword(password.toCharArray());
                        } else if (callback instanceof RealmCallback realm) {
                            realm.setText(realm.getDefaultText());
                        }
                    }
                });
    }

    private static void exchange(Socket socket, @Nullable SaslClient client) throws IOException {
        if (client == null) {
            throw new SaslException("this JVM does not support the mechanism");
        }
        DataInputStream in = new DataInputStream(socket.getInputStream()); // reads no more than it needs
        byte[] said = client.hasInitialResponse() ? client.evaluateChallenge(NOTHING) : NOTHING;
        while (true) {
            send(socket, said);
            long magic = in.readLong();
            int status = in.readInt();
            if (magic != MAGIC || status != SUCCESS && status != IN_PROGRESS) {
                throw new SaslException("the server refused it");
            }
            byte[] challenge = QuorumPacket.readBuffer(in);
            byte[] answer =
                    client.isComplete() ? null : client.evaluateChallenge(challenge == null ? NOTHING : challenge);
            if (status == SUCCESS) {
                if (!client.isComplete()) {
                    throw new SaslException("the server did not prove its identity");
                }
                return;
            }
            said = answer == null ? NOTHING : answer;
        }
    }

    private static void send(Socket socket, byte[] token) throws IOException {
        ByteBuffer packet = ByteBuffer.allocate(16 + token.length);
        packet.putLong(MAGIC).putInt(IN_PROGRESS).putInt(token.length).put(token);
        socket.getOutputStream().write(packet.array());
    }
}
