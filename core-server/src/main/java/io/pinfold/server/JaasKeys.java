package io.pinfold.server;

import io.pinfold.kerberos.JaasSection;
import io.pinfold.server.kerberos.KerberosMembers;
import io.pinfold.server.kerberos.KerberosService;
import io.pinfold.server.kerberos.PrincipalNames;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads ZooKeeper's {@code jaas.conf}, with which clients and members log in, and the keys that belong to it. Confined to the thread that loads. */
final class JaasKeys {
    private static final String ENABLED = "quorum.auth.enableSasl";
    private static final String CALLED = "quorum.auth.server.saslLoginContext";
    private static final String CALLING = "quorum.auth.learner.saslLoginContext";
    private static final String PRINCIPAL = "quorum.auth.kerberos.servicePrincipal";
    private static final String LEARNER_REQUIRES = "quorum.auth.learnerRequireSasl";
    private static final String SERVER_REQUIRES = "quorum.auth.serverRequireSasl";

    private final Setting.Values values;
    private final Map<String, String> rest;
    private final @Nullable String file;
    /** What messages begin with. */
    private final String place;

    /** @param rest the entries that are no {@link Setting}s; those that have an effect here are removed */
    JaasKeys(Setting.Values values, Map<String, String> rest) {
        this.values = values;
        this.rest = rest;
        this.file = values.has(Setting.JAAS_FILE) ? values.get(Setting.JAAS_FILE) : null;
        this.place = file == null ? JaasSection.FILE : JaasSection.FILE + "=" + file;
    }

    /** Lets members prove with Kerberos who they are, unless they have a secret or TLS for that. */
    TransportSecurity forMembers(TransportSecurity security) {
        boolean hasMembers = rest.keySet().stream().anyMatch(key -> key.startsWith("server."));
        if (file == null
                || !hasMembers
                || security.provesPeers()
                || !ConfigValues.flag(ENABLED, rest.getOrDefault(ENABLED, "false"))) {
            return security;
        }
        JaasSection called = memberSection(rest.getOrDefault(CALLED, "QuorumServer"));
        JaasSection calling = memberSection(rest.getOrDefault(CALLING, "QuorumLearner"));
        Map<String, String> keytab = called.kerberos();
        if (keytab == null || calling.kerberos() == null) {
            return security; // passwords, which are refused
        }
        // Unlike in ZooKeeper, authentication is required unless the file says otherwise.
        boolean serverRequires = ConfigValues.flag(SERVER_REQUIRES, rest.getOrDefault(SERVER_REQUIRES, "true"));
        KerberosMembers.Options members = new KerberosMembers.Options(
                keytab,
                calling,
                rest.getOrDefault(PRINCIPAL, "zkquorum/localhost"),
                values.get(Setting.CANONICAL_HOSTS),
                ConfigValues.flag(LEARNER_REQUIRES, rest.getOrDefault(LEARNER_REQUIRES, "true")) || serverRequires,
                serverRequires,
                values.get(Setting.MIN_RELOGIN));
        rest.keySet().removeAll(Set.of(ENABLED, CALLED, CALLING, PRINCIPAL, LEARNER_REQUIRES, SERVER_REQUIRES));
        try {
            new KerberosMembers(members).close();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    place + ": section " + called.name() + " cannot authenticate members: " + e.getMessage(), e);
        }
        return security.withPeerKerberos(members);
    }

    private JaasSection memberSection(String name) {
        JaasSection section = section(name);
        if (section == null) {
            throw new ConfigException(place + ": there is no section " + name + ", which " + ENABLED + "=true needs");
        }
        return section;
    }

    /** Lets clients log in with Kerberos, or with the passwords of a section. */
    TransportSecurity forClients(TransportSecurity security) {
        boolean isNamed = values.has(Setting.JAAS_SECTION);
        if (file == null && !isNamed) {
            return security;
        }
        JaasSection section = section(values.get(Setting.JAAS_SECTION));
        if (section != null) {
            return withLogins(security, section);
        }
        if (isNamed) {
            throw ConfigException.of(
                    Setting.JAAS_SECTION.key,
                    "=" + values.get(Setting.JAAS_SECTION)
                            + ": the JAAS configuration has no such section; it is the file that " + JaasSection.FILE
                            + " names");
        }
        if (!security.hasPeerKerberos()) { // the file may be for members alone
            ConfigCheck.withoutEffect(
                    JaasSection.FILE, Set.of(file), "it has no section Server, so no client can log in with it");
        }
        return security;
    }

    private TransportSecurity withLogins(TransportSecurity security, JaasSection section) {
        Map<String, String> kerberos = section.kerberos();
        if (kerberos == null && section.users().isEmpty()) {
            throw new ConfigException(
                    place + ": section " + section.name()
                            + " has neither a Krb5LoginModule nor a DigestLoginModule with users, and other modules are not supported");
        }
        if (kerberos == null) {
            return security.withJaas(null, section.users());
        }
        PrincipalNames names = names(values.get(Setting.NAME_RULES));
        try {
            return security.withJaas(new KerberosService(kerberos, names), section.users());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    place + ": section " + section.name() + " cannot authenticate clients: " + e.getMessage(), e);
        }
    }

    private PrincipalNames names(String rules) {
        try {
            return new PrincipalNames(
                    KerberosService.defaultRealm(),
                    rules,
                    !values.get(Setting.REMOVE_HOST),
                    !values.get(Setting.REMOVE_REALM));
        } catch (IllegalArgumentException e) {
            throw ConfigException.of(Setting.NAME_RULES.key, "=" + rules + " is invalid: " + e.getMessage(), e);
        }
    }

    private @Nullable JaasSection section(String name) {
        try {
            return file == null ? JaasSection.find(name) : JaasSection.find(file, name);
        } catch (IOException e) {
            throw new ConfigException(place + ": " + e.getMessage(), e);
        }
    }
}
