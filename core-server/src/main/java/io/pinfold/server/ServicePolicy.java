package io.pinfold.server;

import io.pinfold.server.engine.Policy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Set;

/**
 * What clients may do. Immutable: each {@code with} method returns a changed copy. All members of an ensemble need the same
 * policy, since whichever leads decides.
 */
public final class ServicePolicy {
    private static final ServicePolicy DEFAULTS = new ServicePolicy(Setting.Values.PRESET, Policy.Login.DEFAULT);
    private static final String SUPER_USER = "super";

    private final Setting.Values values;
    private final Policy.Login login;

    ServicePolicy(Setting.Values values, Policy.Login login) {
        this.values = values;
        this.login = login;
    }

    /** {@return the policy of a server that is told nothing: that of an Apache ZooKeeper that was told nothing} */
    public static ServicePolicy defaults() {
        return DEFAULTS;
    }

    /** {@return whether access control lists protect anything} */
    public boolean aclsEnforced() {
        return !values.get(Setting.SKIP_ACL);
    }

    /** {@return whether znodes may have a time to live} */
    public boolean extendedTypes() {
        return values.get(Setting.EXTENDED_TYPES);
    }

    /** {@return whether hard quotas refuse what goes beyond them} */
    public boolean quotasEnforced() {
        return values.get(Setting.ENFORCE_QUOTA);
    }

    /** {@return whether clients may change who belongs to the ensemble} */
    public boolean reconfigEnabled() {
        return values.get(Setting.RECONFIG);
    }

    /** {@return whether a member without a quorum serves reads to clients that ask for it} */
    public boolean readOnlyMode() {
        return values.get(Setting.READ_ONLY);
    }

    /** {@return whether there is a super user} */
    public boolean hasSuperUser() {
        return !login.superDigest().isEmpty();
    }

    /**
     * {@return the same, enforcing access control lists or not}
     *
     * @param enforced {@code false} lets everybody do everything, as {@code skipACL=yes} of ZooKeeper does
     */
    public ServicePolicy withAclsEnforced(boolean enforced) {
        return with(Setting.SKIP_ACL, !enforced);
    }

    /**
     * {@return the same with a super user, whom no list holds back: a client that authenticates with the scheme
     * {@code digest} and {@code super:password} is it}
     *
     * <p>Blocking: reads the file. Only a hash of the password is kept.
     *
     * @param file a file whose one line is the password, and which others than its owner and group can neither read nor
     *     write
     * @throws ConfigException if the file cannot be read, others have access to it, or it has not exactly one line
     */
    public ServicePolicy withSuperPasswordFile(Path file) {
        String password = SecretFile.line(file, "the super user's password").stripTrailing();
        if (login.digestAlgorithm().isEmpty()) {
            throw new ConfigException("the super user of " + file + " could not log in, because clients cannot"
                    + " authenticate by digest; use X509AuthenticationProvider.superUser or superUser");
        }
        byte[] hash = digests().digest((SUPER_USER + ":" + password).getBytes(StandardCharsets.UTF_8));
        return withSuperDigest(SUPER_USER + ":" + Base64.getEncoder().encodeToString(hash));
    }

    /**
     * {@return the same with a super user whose digest is known}
     *
     * @param digest {@code user:hash}, with the hash in Base64 that ZooKeeper's {@code DigestAuthenticationProvider} prints
     * @throws ConfigException if it does not look like one of the {@linkplain #withDigestAlgorithm algorithm}
     */
    public ServicePolicy withSuperDigest(String digest) {
        if (!login.digestAlgorithm().isEmpty() && !isDigest(digest)) {
            throw new ConfigException(
                    Setting.SUPER_DIGEST.key,
                    "the digest of the super user is not of the form user:hash, with a " + login.digestAlgorithm()
                            + " in Base64",
                    null);
        }
        return withLogin(login.withSuperDigest(digest));
    }

    private boolean isDigest(String text) {
        int colon = text.indexOf(':');
        try {
            return colon > 0
                    && Base64.getDecoder().decode(text.substring(colon + 1)).length
                            == digests().getDigestLength();
        } catch (IllegalArgumentException e) {
            return false; // no Base64
        }
    }

    /**
     * {@return the same with another hash in the identities of the scheme {@code digest}}
     *
     * <p>Entries of access control lists with the old hash match nobody any more. Set the algorithm before the super user.
     *
     * @param algorithm Java's name of it, as {@code SHA-256}; {@code SHA-1} unless set
     * @throws ConfigException if this JVM does not have it, or there is a super user with another hash
     */
    public ServicePolicy withDigestAlgorithm(String algorithm) {
        ServicePolicy changed = withLogin(login.withDigestAlgorithm(algorithm));
        changed.digests();
        return hasSuperUser() ? changed.withSuperDigest(login.superDigest()) : changed;
    }

    /**
     * {@return the same, letting no client authenticate with the scheme {@code digest}} Entries of it match nobody, and no list may get
     * new ones.
     */
    public ServicePolicy withoutDigestLogins() {
        return withLogin(login.withDigestAlgorithm(""));
    }

    /**
     * {@return the same, serving only clients that have authenticated} Others can connect, but are refused at their first request.
     *
     * @param schemes one of them is enough: {@code sasl}, {@code x509}, {@code digest}, {@code ip}; empty to serve everybody
     * @throws ConfigException if there is no such scheme
     */
    public ServicePolicy withRequiredSchemes(Set<String> schemes) {
        for (String scheme : schemes) {
            if (!Set.of("sasl", "x509", "digest", "ip").contains(scheme)) {
                throw ConfigException.of(
                        Setting.LOGIN_SCHEMES.key, " cannot have " + scheme + "; expected sasl, x509, digest or ip");
            }
        }
        return withLogin(login.withRequiredSchemes(schemes));
    }

    /**
     * {@return the same, closing connections of clients that want another ensemble} A client says which one it wants with the scheme
     * {@code ensemble} and its name.
     *
     * @param names what this one is called; empty if it has no name
     */
    public ServicePolicy withEnsembleNames(Set<String> names) {
        return withLogin(login.withEnsembleNames(names));
    }

    private ServicePolicy withLogin(Policy.Login changed) {
        return new ServicePolicy(values, changed);
    }

    private MessageDigest digests() {
        try {
            return MessageDigest.getInstance(login.digestAlgorithm());
        } catch (NoSuchAlgorithmException e) {
            throw new ConfigException(
                    Setting.DIGEST_ALGORITHM.key,
                    "this JVM does not have the hash " + login.digestAlgorithm() + " for digests",
                    e);
        }
    }

    /**
     * {@return the same, allowing znodes with a time to live or not}
     *
     * @param allowed {@code true} for {@code extendedTypesEnabled=true} of ZooKeeper; such znodes stay and go as they should
     *     also when it is taken back
     */
    public ServicePolicy withExtendedTypes(boolean allowed) {
        return with(Setting.EXTENDED_TYPES, allowed);
    }

    /**
     * {@return the same, enforcing quotas or not}
     *
     * @param enforced {@code true} for {@code enforceQuota=true} of ZooKeeper; what is used is counted in any case
     */
    public ServicePolicy withQuotasEnforced(boolean enforced) {
        return with(Setting.ENFORCE_QUOTA, enforced);
    }

    /**
     * {@return the same, letting clients change who belongs to the ensemble or not}
     *
     * <p>Even then only those may whom the list of {@code /zookeeper/config} allows to write: the super user, unless that list
     * is changed.
     *
     * @param enabled {@code true} for {@code reconfigEnabled=true} of ZooKeeper
     */
    public ServicePolicy withReconfigEnabled(boolean enabled) {
        return with(Setting.RECONFIG, enabled);
    }

    /**
     * {@return the same, serving reads without a quorum or not}
     *
     * @param served {@code true} for {@code readonlymode.enabled=true} of ZooKeeper: a member that has no quorum serves reads, of
     *     what it knew last, to clients that say that they can do with that
     */
    public ServicePolicy withReadOnlyMode(boolean served) {
        return with(Setting.READ_ONLY, served);
    }

    /**
     * {@return the same, looking for containers and znodes to delete at another interval}
     *
     * @param interval 1 ms or more; {@code znode.container.checkIntervalMs} of ZooKeeper. Unless this or
     *     the rate is set, the leader checks once a minute, and also whenever many new containers have accumulated
     */
    public ServicePolicy withRemovalInterval(Duration interval) {
        return with(Setting.REMOVAL_INTERVAL, Setting.REMOVAL_INTERVAL.check(interval));
    }

    private <T> ServicePolicy with(Setting<T> setting, T value) {
        return new ServicePolicy(values.with(setting, value), login);
    }

    Policy values() {
        Policy.Removal removal = new Policy.Removal(
                values.get(Setting.REMOVAL_INTERVAL), values.get(Setting.REMOVAL_RATE), values.get(Setting.UNUSED_AGE));
        return new Policy(
                aclsEnforced(), login, extendedTypes(), quotasEnforced(), reconfigEnabled(), readOnlyMode(), removal);
    }
}
