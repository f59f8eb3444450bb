package io.pinfold.cli;

import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Offers only those services of another provider that compute with this process's own private keys: signing and the key exchange. They
 * are the expensive part of a TLS handshake. The JDK still parses and verifies whatever a peer presents, and so decides who is admitted.
 * Corretto's whole provider would also admit certificates on curves that the JDK refuses, such as P-224. Thread-safe.
 */
final class PrivateKeyProvider extends Provider {
    private static final long serialVersionUID = 1;

    private final Provider delegate;
    /** The delegate would convert a key again for each signature. An entry ends when the JDK's key has been replaced. */
    private final transient Map<PrivateKey, PrivateKey> convertedKeys =
            Collections.synchronizedMap(new WeakHashMap<>());

    PrivateKeyProvider(Provider delegate) {
        super("PinfoldNativeCrypto", delegate.getVersionStr(), delegate.getInfo());
        this.delegate = delegate;
    }

    @Override
    public @Nullable Service getService(String type, String algorithm) {
        return switch (type) {
            case "KeyPairGenerator", "KeyAgreement" -> delegate.getService(type, algorithm);
            case "Signature" -> {
                Service signature = delegate.getService(type, algorithm);
                yield signature == null ? null : new SigningService(signature);
            }
            default -> null;
        };
    }

    /** {@return the key in the form of the delegate, or the key itself if the delegate has no other form for it} */
    private PrivateKey convert(PrivateKey key) {
        try {
            PrivateKey converted = convertedKeys.get(key);
            if (converted == null && "PKCS#8".equals(key.getFormat())) {
                // A signature destroys the result of translateKey when it gets another key.
                converted = KeyFactory.getInstance(key.getAlgorithm(), delegate)
                        .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
                convertedKeys.put(key, converted);
            }
            return converted == null ? key : converted;
        } catch (NoSuchAlgorithmException | InvalidKeySpecException e) {
            return key; // the delegate may refuse it, in which case the JDK signs
        }
    }

    /** The JDK chooses the provider of a signature when it gets the key, so this service never verifies. */
    private final class SigningService extends Service {
        private final Service signature;

        SigningService(Service signature) {
            super(
                    signature.getProvider(),
                    signature.getType(),
                    signature.getAlgorithm(),
                    signature.getClassName(),
                    null,
                    null);
            this.signature = signature;
        }

        @Override
        public boolean supportsParameter(Object key) {
            return key instanceof PrivateKey && signature.supportsParameter(key);
        }

        @Override
        public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
            return new ConvertingSigner(
                    Signature.getInstance(getAlgorithm(), delegate), PrivateKeyProvider.this::convert);
        }
    }
}
