package io.pinfold.tls.netty;

import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertStore;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CertSelector;
import java.util.Collection;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;

/**
 * Creates a trust manager that checks certificates against revocation lists from a file, and sends no online requests.
 * Stateless.
 */
final class RevokedCertificates {
    private RevokedCertificates() {}

    static TrustManagerFactory refusing(TlsConfig config) throws IOException {
        Path trust = config.trust();
        Path lists = config.revoked();
        if (trust == null || lists == null) {
            throw new IOException(
                    "A revocation list requires trusted certificate authorities. Configure those as well");
        }
        try (InputStream in = Files.newInputStream(lists)) {
            Collection<? extends CRL> revoked =
                    CertificateFactory.getInstance("X.509").generateCRLs(in);
            if (revoked.isEmpty()) { // an empty file, which would refuse all certificates
                throw new CRLException("there is no revocation list in " + lists);
            }
            PKIXBuilderParameters wanted =
                    new PKIXBuilderParameters(TlsFiles.authorities(trust, config), new X509CertSelector());
            // Not a PKIXRevocationChecker, which asks the address in a certificate when a list is out of date.
            wanted.setRevocationEnabled(true);
            wanted.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(revoked)));
            TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
            managers.init(new CertPathTrustManagerParameters(wanted));
            return managers;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw TlsFiles.unusable(trust + " and " + lists, e);
        }
    }
}
