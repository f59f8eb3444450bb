package io.pinfold.cli;

import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import org.jspecify.annotations.Nullable;

/**
 * Offers only those services of another provider that compute with this process's own private keys: signing and the key exchange. They
 * are the expensive part of a TLS handshake. The JDK still parses and verifies whatever a peer presents, and so decides who is admitted.
 * Corretto's whole provider would also admit certificates on curves that the JDK refuses, such as P-224. Thread-safe.
 */
final class PrivateKeyProvider extends Provider {
    private static final long serialVersionUID = 1;

    private final Provider delegate;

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

    /** The JDK chooses the provider of a signature when it gets the key, so this service never verifies. */
    private static final class SigningService extends Service {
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
            return signature.newInstance(parameter);
        }
    }
}
