package io.pinfold.server;

import io.pinfold.kerberos.JaasSection;
import io.pinfold.server.kerberos.KerberosService;
import io.pinfold.server.kerberos.PrincipalNames;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a {@code zoo.cfg}, and the system properties, that say where ZooKeeper's {@code jaas.conf} is and what clients with
 * Kerberos are called. Confined to the thread that loads.
 */
final class JaasKeys {
    /** In ZooKeeper a system property only. */
    static final String FILE = JaasSection.FILE;

    private static final String SECTION = "sasl.serverconfig";
    private static final String WITHOUT_HOST = "kerberos.removeHostFromPrincipal";
    private static final String WITHOUT_REALM = "kerberos.removeRealmFromPrincipal";
    private static final String RULES = "security.auth_to_local";
    static final Set<String> NAMES = Set.of(FILE, SECTION, WITHOUT_HOST, WITHOUT_REALM, RULES);

    private JaasKeys() {}

    /** Takes what belongs here out of the entries of a file. */
    static TransportSecurity take(Map<String, String> entries, TransportSecurity security) {
        String file = entries.remove(FILE);
        String named = entries.remove(SECTION);
        boolean withHost = !flag(entries, WITHOUT_HOST);
        boolean withRealm = !flag(entries, WITHOUT_REALM);
        String rules = entries.remove(RULES);
        if (file == null && named == null) {
            return security;
        }
        JaasSection section = section(file, named == null ? "Server" : named);
        if (section == null && named != null) {
            throw new ConfigException(SECTION + "=" + named
                    + ": the JAAS configuration has no such section; it is the file that " + FILE + " names");
        }
        if (section == null) {
            if (security.peerKerberos() == null) { // the file may be for clients alone
                ConfigCheck.withoutEffect(
                        FILE,
                        Set.of(String.valueOf(file)),
                        "it has no section Server, so no client can log in with it");
            }
            return security;
        }
        Map<String, String> kerberos = section.kerberos();
        if (kerberos == null) {
            return withUsers(security, section, file);
        }
        PrincipalNames names = names(rules == null ? PrincipalNames.DEFAULT_RULES : rules, withHost, withRealm);
        try {
            return security.withJaas(KerberosService.open(kerberos, names), section.users());
        } catch (IllegalArgumentException e) {
            throw new ConfigException(
                    place(file) + ": clients cannot log in with Kerberos as section " + section.name() + " says: "
                            + e.getMessage(),
                    e);
        }
    }

    private static TransportSecurity withUsers(TransportSecurity security, JaasSection section, @Nullable String file) {
        if (section.users().isEmpty()) {
            throw new ConfigException(
                    place(file) + ": section " + section.name()
                            + " has neither a Krb5LoginModule nor a DigestLoginModule with users, and other modules are not supported");
        }
        return security.withJaas(null, section.users());
    }

    private static @Nullable JaasSection section(@Nullable String file, String name) {
        try {
            return file == null ? JaasSection.find(name) : JaasSection.find(file, name);
        } catch (IOException e) {
            throw new ConfigException(place(file) + ": " + e.getMessage(), e);
        }
    }

    private static PrincipalNames names(String rules, boolean withHost, boolean withRealm) {
        try {
            return new PrincipalNames(KerberosService.defaultRealm(), rules, withHost, withRealm);
        } catch (IllegalArgumentException e) {
            throw new ConfigException(RULES + "=" + rules + " is not allowed: " + e.getMessage(), e);
        }
    }

    private static String place(@Nullable String file) {
        return file == null ? FILE : FILE + "=" + file;
    }

    private static boolean flag(Map<String, String> entries, String key) {
        String value = entries.remove(key);
        return value != null && ConfigValues.flag(key, value);
    }
}
