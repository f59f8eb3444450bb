package io.pinfold.tls.netty;

import io.pinfold.tls.TlsConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.KeyManagerFactory;

/**
 * The certificate that this end shows, and the private key that belongs to it. Immutable.
 *
 * @param files where they come from, for messages
 * @param keys gives them to TLS
 * @param begins when the certificate becomes valid
 * @param ends when it expires
 */
record OwnCertificate(String files, KeyManagerFactory keys, Instant begins, Instant ends) {
    private static final String ONLY = "own";

    /**
     * Reads the files of a configuration that has an identity.
     *
     * @throws IOException if they cannot be read, or no private key belongs to its certificate; the message names them
     */
    static OwnCertificate read(TlsConfig config) throws IOException {
        Path certificates = Objects.requireNonNull(config.certificates());
        Path key = Objects.requireNonNull(config.key());
        String files = certificates.equals(key) ? certificates.toString() : certificates + " and " + key;
        try {
            String type = TlsFiles.storeType(certificates, config.keyStoreType());
            KeyStore store = type == null
                    ? fromPem(certificates, key, config.keyPassword())
                    : TlsFiles.store(certificates, type, config.keyPassword());
            char[] password = type == null ? new char[0] : config.keyPassword().toCharArray();
            X509Certificate shown = keepMatching(store, password);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(store, password);
            return new OwnCertificate(
                    files,
                    keys,
                    shown.getNotBefore().toInstant(),
                    shown.getNotAfter().toInstant());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw TlsFiles.unusable(files, e);
        }
    }

    private static KeyStore fromPem(Path certificates, Path key, String password)
            throws IOException, GeneralSecurityException {
        KeyStore store = TlsFiles.emptyStore();
        List<X509Certificate> chain = PemFile.read(certificates).certificates();
        store.setKeyEntry(ONLY, PemFile.read(key).key(password), new char[0], chain.toArray(new Certificate[0]));
        return store;
    }

    /** Drops keys with another certificate than their own. {@return the certificate that expires first of those that are left} */
    private static X509Certificate keepMatching(KeyStore store, char[] password) throws GeneralSecurityException {
        X509Certificate first = null;
        String problem = "it contains no private key with a certificate";
        for (String alias : Collections.list(store.aliases())) {
            if (!(store.getKey(alias, password) instanceof PrivateKey key)
                    || !(store.getCertificate(alias) instanceof X509Certificate certificate)) {
                continue;
            }
            if (!PrivateKeys.match(key, certificate.getPublicKey())) {
                problem = "the private key does not belong to the certificate of "
                        + certificate.getSubjectX500Principal().getName();
                store.deleteEntry(alias);
            } else if (first == null || certificate.getNotAfter().before(first.getNotAfter())) {
                first = certificate;
            }
        }
        if (first == null) {
            throw new GeneralSecurityException(problem);
        }
        return first;
    }

    /** {@return why nobody accepts the certificate at this time; empty if it is valid} */
    String problemAt(Instant now) {
        return now.isBefore(begins)
                ? files + ": the certificate is not valid before " + begins
                : now.isAfter(ends) ? files + ": the certificate expired at " + ends : "";
    }
}
