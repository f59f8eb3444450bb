package io.pinfold.tls.netty;

import io.pinfold.internal.text.OperatorFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates, revocation lists and private keys in a PEM file, with any text around them, or in a DER file. Immutable. */
final class PemFile {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /** One part, such as {@code RSA PRIVATE KEY}. A DER file is a single block with an empty label. */
    private record Block(String label, String base64) {
        byte[] bytes() {
            return Base64.getMimeDecoder().decode(base64);
        }
    }

    private static final int SEQUENCE = 0x30;

    private final Path file;
    private final List<Block> blocks = new ArrayList<>();

    private PemFile(Path file, byte[] content) {
        this.file = file;
        String text = new String(content, StandardCharsets.ISO_8859_1);
        Matcher found = BLOCK.matcher(text);
        while (found.find()) {
            blocks.add(new Block(found.group(1), found.group(2)));
        }
        if (blocks.isEmpty() && content.length > 0 && content[0] == SEQUENCE) {
            blocks.add(new Block("", Base64.getEncoder().encodeToString(content)));
        }
    }

    static PemFile read(Path file) throws IOException {
        return new PemFile(file, OperatorFile.bytes(file));
    }

    /** {@return the certificates in their order; at least one} */
    List<X509Certificate> certificates() throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(".*CERTIFICATE|PKCS7", "certificate")) {
            InputStream in = new ByteArrayInputStream(block.bytes());
            if (!block.label.endsWith("CERTIFICATE")) {
                factory.generateCertificates(in).forEach(each -> certificates.add((X509Certificate) each));
            } else { // ignores what follows a TRUSTED CERTIFICATE
                certificates.add((X509Certificate) factory.generateCertificate(in));
            }
        }
        return certificates;
    }

    /** {@return the certificate revocation lists; at least one} */
    List<X509CRL> revocationLists() throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509CRL> lists = new ArrayList<>();
        for (Block block : blocks("X509 CRL", "revocation list")) {
            factory.generateCRLs(new ByteArrayInputStream(block.bytes())).forEach(each -> lists.add((X509CRL) each));
        }
        return lists;
    }

    /** {@return the first private key} */
    PrivateKey key(String password) throws GeneralSecurityException {
        Block block = blocks(".*PRIVATE KEY", "private key").get(0);
        try {
            if (block.base64.contains("Proc-Type:")) {
                throw new GeneralSecurityException("it uses OpenSSL's legacy encryption");
            }
            return PrivateKeys.read(block.label, block.bytes(), password);
        } catch (GeneralSecurityException | IOException e) {
            // Java does not support every cipher, such as the 3DES that `openssl req` uses by default.
            throw new GeneralSecurityException("Java cannot read the private key (" + e.getMessage()
                    + "). Check its password, or convert it: openssl pkcs8 -topk8 -v2 aes-256-cbc -in " + file
                    + " -out converted.key");
        }
    }

    private List<Block> blocks(String labels, String what) throws GeneralSecurityException {
        List<Block> found = blocks.stream()
                .filter(block -> block.label.isEmpty() || block.label.matches(labels))
                .toList();
        if (found.isEmpty()) {
            throw new GeneralSecurityException(
                    "there is no " + what + " in " + file + "; it must be DER, or PEM in UTF-8");
        }
        return found;
    }
}
