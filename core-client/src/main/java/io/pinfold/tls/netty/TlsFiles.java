package io.pinfold.tls.netty;

import io.pinfold.internal.text.OperatorFile;
import io.pinfold.tls.TlsConfig;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Reads Java key stores, and certificates of authorities from them or from PEM files. Stateless. */
final class TlsFiles {
    private static final int MOST_MAGIC_BYTES = 16;
    /** A sequence of any length that begins with the version, 3. */
    private static final Pattern PKCS12 = Pattern.compile("30(80|81..|82.{4}|83.{6})020103");

    private TlsFiles() {}

    /** {@return the trusted authorities in a file} */
    static KeyStore authorities(Path trust, TlsConfig config) throws IOException, GeneralSecurityException {
        String type = storeType(trust, config.trustStoreType());
        if (type != null) {
            return store(trust, type, config.trustPassword());
        }
        KeyStore authorities = emptyStore();
        for (X509Certificate authority : PemFile.read(trust).certificates()) {
            authorities.setCertificateEntry("authority-" + authorities.size(), authority);
        }
        return authorities;
    }

    static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        return store;
    }

    /**
     * {@return the trust managers for the authorities in a file} They check revocation only with the configured lists, never online.
     *
     * @param now the time at which at least one revocation list must be current
     */
    static TrustManagerFactory trusting(Path trust, TlsConfig config, Instant now) throws IOException {
        Path lists = config.revoked();
        try {
            TrustManagerFactory managers =
                    TrustManagerFactory.getInstance(lists == null ? TrustManagerFactory.getDefaultAlgorithm() : "PKIX");
            if (lists == null) {
                managers.init(authorities(trust, config));
                return managers;
            }
            List<X509CRL> revoked = PemFile.read(lists).revocationLists();
            PKIXBuilderParameters wanted = new PKIXBuilderParameters(authorities(trust, config), null);
            // The JDK refuses every certificate whose authority has no current list.
            if (revoked.stream().noneMatch(list -> isUsable(list, wanted, now))) {
                throw new GeneralSecurityException("no revocation list is both current and from a trusted authority");
            }
            // Not a PKIXRevocationChecker, which asks the address in a certificate when a list is out of date.
            wanted.setRevocationEnabled(true);
            wanted.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(revoked)));
            managers.init(new CertPathTrustManagerParameters(wanted));
            return managers;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw unusable(lists == null ? trust.toString() : trust + " and " + lists, e);
        }
    }

    private static boolean isUsable(X509CRL list, PKIXBuilderParameters trusted, Instant now) {
        return list.getNextUpdate() != null
                && list.getNextUpdate().toInstant().isAfter(now)
                && trusted.getTrustAnchors().stream()
                        .map(anchor -> anchor.getTrustedCert().getSubjectX500Principal())
                        .anyMatch(list.getIssuerX500Principal()::equals);
    }

    /**
     * {@return a key store with at least one certificate} Java silently skips the encrypted certificates of a PKCS12 file if it has no
     * password, and also the authorities that OpenSSL exports, because they lack an attribute that keytool adds.
     */
    static KeyStore store(Path file, String type, String password) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(type);
        byte[] content = OperatorFile.bytes(file);
        try {
            if (password.isEmpty() && load(store, content, null) || load(store, content, password.toCharArray())) {
                return store;
            }
            throw new IOException("Java finds no certificate in it");
        } catch (IOException e) { // does not name the file
            throw new IOException(
                    file + " cannot be read as a " + type + " key store: " + e.getMessage()
                            + ". Check its type and password, or convert a PKCS12 file to PEM: openssl pkcs12 -nodes -in "
                            + file + " -out converted.pem",
                    e);
        }
    }

    /** {@return whether the store contains a certificate after loading} */
    private static boolean load(KeyStore store, byte[] content, char @Nullable [] password)
            throws IOException, GeneralSecurityException {
        store.load(new ByteArrayInputStream(content), password);
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) != null) {
                return true;
            }
        }
        return false;
    }

    /** {@return the type of a key store, by the name of the file or what it begins with; null for a PEM file} */
    static @Nullable String storeType(Path file, String configured) throws IOException {
        if (!configured.isEmpty()) {
            return configured.equalsIgnoreCase("PEM") ? null : configured;
        }
        String name = file.toString();
        if (name.endsWith(".p12") || name.endsWith(".pfx")) {
            return "PKCS12";
        }
        if (name.endsWith(".jks")) {
            return "JKS";
        }
        try (InputStream in = Files.newInputStream(file)) {
            String start = HexFormat.of().formatHex(in.readNBytes(MOST_MAGIC_BYTES));
            return start.startsWith("feedfeed") ? "JKS" : PKCS12.matcher(start).lookingAt() ? "PKCS12" : null;
        }
    }

    static IOException unusable(String files, Throwable cause) {
        return new IOException(files + " cannot be used for TLS: " + reason(cause), cause);
    }

    /** {@return the message of the direct cause, which is more specific than that of its wrapper} */
    static String reason(Throwable failure) {
        Throwable reason = failure.getCause() == null ? failure : failure.getCause();
        return reason.getMessage() == null ? reason.toString() : reason.getMessage();
    }
}
