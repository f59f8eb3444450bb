package io.pinfold.tls.netty;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The certificates and private keys in a PEM file, with any text around them, or the certificates in a DER file. Immutable. */
final class PemFile {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final Pattern FORMER_ENCRYPTION = Pattern.compile("^Proc-Type:.*ENCRYPTED", Pattern.MULTILINE);

    /** One part, such as {@code RSA PRIVATE KEY}. */
    private record Block(String label, String text) {
        byte[] bytes() {
            return Base64.getMimeDecoder().decode(text);
        }
    }

    private static final int SEQUENCE = 0x30;

    private final byte[] content;
    private final List<Block> blocks = new ArrayList<>();

    private PemFile(byte[] content) {
        this.content = content;
        String text = new String(content, StandardCharsets.ISO_8859_1);
        Matcher found = BLOCK.matcher(text.replace("\0", "")); // some editors save two bytes for each character
        while (found.find()) {
            blocks.add(new Block(found.group(1), found.group(2)));
        }
    }

    static PemFile read(Path file) throws IOException {
        return new PemFile(Files.readAllBytes(file));
    }

    /** {@return the certificates in their order; at least one} */
    List<X509Certificate> certificates() throws GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label.endsWith("CERTIFICATE")) {
                certificates.add(
                        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
            }
        }
        if (content.length > 0 && content[0] == SEQUENCE) {
            for (Certificate certificate : factory.generateCertificates(new ByteArrayInputStream(content))) {
                certificates.add((X509Certificate) certificate);
            }
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("it contains no certificate");
        }
        return certificates;
    }

    /** {@return the first private key} */
    PrivateKey key(String password) throws GeneralSecurityException, IOException {
        for (Block block : blocks) {
            if (block.label.endsWith("PRIVATE KEY")) {
                if (FORMER_ENCRYPTION.matcher(block.text).find()) {
                    throw new GeneralSecurityException(
                            "its private key is encrypted in a format that Java cannot read; convert it with"
                                    + " openssl pkcs8 -topk8");
                }
                return PrivateKeys.read(block.label, block.bytes(), password);
            }
        }
        throw new GeneralSecurityException("it contains no private key");
    }
}
