package io.pinfold.server.transport;

import io.pinfold.AuthId;
import io.pinfold.server.kerberos.KerberosService;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who clients may prove to be by other means than a request. Immutable.
 *
 * @param saslUsers passwords by user; empty for no logins by SASL's DIGEST-MD5
 * @param kerberos the service that clients log in to with Kerberos; null for none
 * @param saslSuperUsers those of them who may do everything
 * @param certificateSuperUser the subject of the certificate whose owner may do everything; empty for nobody
 */
public record LoginOptions(
        Map<String, String> saslUsers,
        @Nullable KerberosService kerberos,
        Set<String> saslSuperUsers,
        String certificateSuperUser) {
    /** The identity that may do everything. */
    public static final AuthId SUPER = new AuthId("super", "");

    /** Copies the users. */
    public LoginOptions {
        saslUsers = Map.copyOf(saslUsers);
        saslSuperUsers = Set.copyOf(saslSuperUsers);
    }

    /** {@return the owner of a certificate, by the name that ZooKeeper gives it; nobody without one} */
    public List<AuthId> ownerOf(@Nullable X509Certificate certificate) {
        if (certificate == null) {
            return List.of();
        }
        String subject = certificate.getSubjectX500Principal().getName();
        AuthId owner = new AuthId("x509", subject);
        // A certificate with only alternative names has an empty subject.
        return !subject.isEmpty() && subject.equals(certificateSuperUser) ? List.of(SUPER, owner) : List.of(owner);
    }

    /** {@return whether anybody can log in by SASL} */
    public boolean hasSasl() {
        return kerberos != null || !saslUsers.isEmpty();
    }

    /** {@return who somebody is who proved a name by SASL} */
    List<AuthId> ownerOf(String saslName) {
        List<AuthId> identities = new ArrayList<>();
        if (saslSuperUsers.contains(saslName)) {
            identities.add(SUPER);
        }
        identities.add(new AuthId("sasl", saslName));
        return identities;
    }

    /** Shows no passwords. */
    @Override
    public String toString() {
        return "saslUsers=" + saslUsers.keySet() + " kerberos=" + kerberos;
    }
}
