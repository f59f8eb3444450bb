package io.pinfold.server.engine;

import io.pinfold.AuthId;
import io.pinfold.server.tree.AccessControl;
import io.pinfold.server.tree.Authorizer;
import io.pinfold.server.tree.ExceededQuota;
import io.pinfold.server.tree.TxnPreparerOptions;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Access rules and automatic deletions. All members of an ensemble should have the same policy. Immutable.
 *
 * @param aclsEnforced whether access control lists protect anything
 * @param login how clients prove who they are
 * @param extendedTypes whether znodes may have a time to live
 * @param quotasEnforced whether hard quotas refuse what goes beyond them
 * @param reconfigEnabled whether clients may change who belongs to the ensemble
 * @param readOnlyMode whether clients that ask for it are served reads while there is no quorum
 * @param removal how the leader deletes containers and znodes whose time to live is over
 */
public record Policy(
        boolean aclsEnforced,
        Login login,
        boolean extendedTypes,
        boolean quotasEnforced,
        boolean reconfigEnabled,
        boolean readOnlyMode,
        Removal removal) {
    /** The default: access lists are enforced, and there is no super user, no time to live and no enforced quota. */
    public static final Policy DEFAULT =
            new Policy(true, Login.DEFAULT, false, false, false, false, new Removal(60_000, Integer.MAX_VALUE, 0));

    private static final Authorizer ENFORCED = new AccessControl();

    /**
     * How the leader deletes znodes by itself. Immutable.
     *
     * @param intervalMillis how long it waits between two looks at all of them
     * @param perMinute how many it deletes in a minute at most
     * @param neverUsedMillis after what time a container goes that never had children; 0 for never
     */
    public record Removal(int intervalMillis, int perMinute, long neverUsedMillis) {}

    /**
     * How clients authenticate. Immutable.
     *
     * @param digestAlgorithm what Java calls the hash in identities of the scheme {@code digest}; empty if the scheme is off
     * @param superDigest the {@code digest} identity of the super user, {@code user:hash}; empty for none
     * @param requiredSchemes a client needs an identity of one of them before its first request; empty for no such rule
     * @param ensembleNames what clients may call this ensemble with the scheme {@code ensemble}; empty if it has no name
     * @param acceptsAnyEnsemble whether an ensemble without a name accepts every name; otherwise, the scheme is off
     */
    public record Login(
            String digestAlgorithm,
            String superDigest,
            Set<String> requiredSchemes,
            Set<String> ensembleNames,
            boolean acceptsAnyEnsemble) {
        /** The default of Apache ZooKeeper. */
        public static final Login DEFAULT = new Login("SHA-1", "", Set.of(), Set.of(), false);

        public Login withDigestAlgorithm(String algorithm) {
            return new Login(algorithm, superDigest, requiredSchemes, ensembleNames, acceptsAnyEnsemble);
        }

        public Login withSuperDigest(String digest) {
            return new Login(digestAlgorithm, digest, requiredSchemes, ensembleNames, acceptsAnyEnsemble);
        }

        public Login withRequiredSchemes(Set<String> schemes) {
            return new Login(digestAlgorithm, superDigest, Set.copyOf(schemes), ensembleNames, acceptsAnyEnsemble);
        }

        public Login withEnsembleNames(Set<String> names) {
            return new Login(digestAlgorithm, superDigest, requiredSchemes, Set.copyOf(names), acceptsAnyEnsemble);
        }

        public Login withAnyEnsembleAccepted(boolean accepted) {
            return new Login(digestAlgorithm, superDigest, requiredSchemes, ensembleNames, accepted);
        }

        boolean acceptsDigest() {
            return !digestAlgorithm.isEmpty();
        }

        /** {@return the identity that belongs to a user and a password, {@code user:password}; null if the scheme is off} */
        public @Nullable AuthId digestOf(byte[] credentials) {
            if (!acceptsDigest()) {
                return null;
            }
            String text = new String(credentials, StandardCharsets.UTF_8);
            int colon = text.indexOf(':');
            String user = colon < 0 ? text : text.substring(0, colon);
            try {
                byte[] hash = MessageDigest.getInstance(digestAlgorithm).digest(bytes(text));
                return new AuthId("digest", user + ":" + Base64.getEncoder().encodeToString(hash));
            } catch (NoSuchAlgorithmException e) {
                return null; // this JVM does not provide the algorithm
            }
        }

        /** {@return whether a digest identity is that of the super user} */
        public boolean isSuper(AuthId digest) {
            return !superDigest.isEmpty() && MessageDigest.isEqual(bytes(digest.id()), bytes(superDigest));
        }

        private static byte[] bytes(String text) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
    }

    Authorizer authorizer() {
        return aclsEnforced ? ENFORCED : Authorizer.OPEN;
    }

    TxnPreparerOptions preparerOptions(int maxTxnBytes, Consumer<ExceededQuota> exceeded) {
        return new TxnPreparerOptions(
                authorizer(), login.acceptsDigest(), maxTxnBytes, extendedTypes, quotasEnforced, exceeded);
    }
}
