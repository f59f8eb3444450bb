package io.pinfold.tls.netty;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Reads private keys in the formats PKCS#8, PKCS#1 and SEC 1, and compares them with certificates. Stateless. */
final class PrivateKeys {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "RSASSA-PSS", "DSA");
    /** The object identifier of a key in the format PKCS#8, which the older formats lack, and its parameters, if they are always the same. */
    private static final String RSA = "06092a864886f70d0101010500";

    private static final String EC = "06072a8648ce3d0201";
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 4;
    /** The tag of the curve in a key in the format SEC 1. */
    private static final int CURVE = 0xa0;

    private PrivateKeys() {}

    /** {@return the key in a part of a PEM file with this label} */
    static PrivateKey read(String label, byte[] der, String password) throws GeneralSecurityException, IOException {
        PKCS8EncodedKeySpec key = switch (label) {
            case "ENCRYPTED PRIVATE KEY" -> decrypt(new EncryptedPrivateKeyInfo(der), password);
            case "RSA PRIVATE KEY" -> pkcs8(HexFormat.of().parseHex(RSA), der);
            case "EC PRIVATE KEY" -> sec1(der);
            default -> new PKCS8EncodedKeySpec(der);
        };
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(key);
            } catch (InvalidKeySpecException e) {
                continue; // of another algorithm
            }
        }
        throw new GeneralSecurityException("it is damaged, or its format or algorithm is not supported");
    }

    private static PKCS8EncodedKeySpec decrypt(EncryptedPrivateKeyInfo sealed, String password)
            throws GeneralSecurityException {
        AlgorithmParameters parameters = sealed.getAlgParameters();
        // The name of the second version only says that the parameters have the algorithm.
        boolean isNamedInside =
                parameters != null && List.of("PBES2", "1.2.840.113549.1.5.13").contains(sealed.getAlgName());
        String algorithm = isNamedInside ? parameters.toString() : sealed.getAlgName();
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray())),
                parameters);
        try {
            return sealed.getKeySpec(cipher);
        } catch (InvalidKeySpecException e) {
            throw new GeneralSecurityException("the password is wrong", e);
        }
    }

    /** Puts a key of an older format into the newer one: a version, the algorithm, and the key. */
    private static PKCS8EncodedKeySpec pkcs8(byte[] algorithm, byte[] key) {
        byte[] version = {2, 1, 0};
        return new PKCS8EncodedKeySpec(
                element(SEQUENCE, join(version, element(SEQUENCE, algorithm), element(OCTETS, key))));
    }

    private static byte[] element(int tag, byte[] content) {
        int length = content.length;
        byte[] head = length < 0x80
                ? new byte[] {(byte) tag, (byte) length}
                : length < 0x100
                        ? new byte[] {(byte) tag, (byte) 0x81, (byte) length}
                        : new byte[] {(byte) tag, (byte) 0x82, (byte) (length >> 8), (byte) length};
        return join(head, content);
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    /** The curve is a part of the key, and moves to the algorithm. */
    private static PKCS8EncodedKeySpec sec1(byte[] der) throws GeneralSecurityException {
        byte[] curve = {};
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        try {
            int at = content(der, 0);
            while (at < der.length) {
                int from = content(der, at);
                int end = from + length(der, at);
                if ((der[at] & 0xff) == CURVE) {
                    curve = Arrays.copyOfRange(der, from, end);
                } else {
                    key.write(der, at, end - at);
                }
                at = end;
            }
        } catch (IndexOutOfBoundsException e) {
            throw new GeneralSecurityException("it is damaged", e);
        }
        return pkcs8(join(HexFormat.of().parseHex(EC), curve), element(SEQUENCE, key.toByteArray()));
    }

    /** {@return where the content of an element begins} */
    private static int content(byte[] der, int at) {
        return at + 2 + (der[at + 1] < 0 ? der[at + 1] & 0x7f : 0);
    }

    private static int length(byte[] der, int at) {
        int length = der[at + 1] < 0 ? 0 : der[at + 1];
        for (int i = at + 2; i < content(der, at); i++) {
            length = length << 8 | der[i] & 0xff;
        }
        return length;
    }

    /** {@return whether a private key and a public key belong to each other} */
    static boolean match(PrivateKey key, PublicKey shown) throws GeneralSecurityException {
        if (key instanceof RSAKey one && shown instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        if (!key.getAlgorithm().equals(shown.getAlgorithm())) {
            return false;
        }
        String algorithm = switch (key.getAlgorithm()) {
            case "EC", "DSA" -> "SHA256with" + (key.getAlgorithm().equals("EC") ? "ECDSA" : "DSA");
            default -> key.getAlgorithm();
        };
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(shown.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(shown);
        signature.update(shown.getEncoded());
        return signature.verify(signed);
    }
}
