package io.pinfold.server.config;

import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys that Apache ZooKeeper knows in a {@code zoo.cfg} and that are no settings here. A key that ends in a dot stands for all keys
 * that begin with it. {@code docs/operations/zookeeper-keys.md} lists them too. Stateless.
 */
public final class ZooKeeperKeys {
    /** When a server with such a key must not start, because it would admit somebody whom ZooKeeper with this key does not. */
    public enum Refusal {
        NEVER,
        ALWAYS,
        /** If clients can use TLS. */
        CLIENT_TLS,
        /** If clients can use TLS, and no list says which certificates are revoked. */
        UNCHECKED_CLIENTS,
        /** If members use TLS. */
        MEMBER_TLS,
        /** If members use TLS, and no list says which certificates are revoked. */
        UNCHECKED_MEMBERS,
        /** If members prove nothing to each other. */
        UNPROVEN_MEMBERS,
        /** If the separate metrics port is open. */
        METRICS_PORT
    }

    /**
     * What becomes of a key. Immutable.
     *
     * @param reason why it has no effect, and what has
     * @param refusal when a server must not start with it, unless its value is {@code false}
     */
    public record Meaning(String reason, Refusal refusal) {}

    private static final String PEER_PROOF =
            "members authenticate with Kerberos (java.security.auth.login.config), pinfold.peerSecretFile or sslQuorum=true; configure one of them";
    private static final String OWN_TLS =
            "certificates and trust stores are read from files; use keyStore.location and trustStore.location";
    private static final Map<String, Meaning> ALL = all();

    private ZooKeeperKeys() {}

    /** {@return what becomes of a key; null if ZooKeeper does not know it, or it is a setting here} */
    public static @Nullable Meaning of(String key) {
        Meaning exact = ALL.get(key);
        if (exact != null) {
            return exact;
        }
        for (int dot = key.lastIndexOf('.'); dot >= 0; dot = key.lastIndexOf('.', dot - 1)) {
            Meaning family = ALL.get(key.substring(0, dot + 1));
            if (family != null) {
                return family;
            }
        }
        return null;
    }

    /**
     * {@return the known key that looks most like an unknown one, if any looks like it at all}
     *
     * @param used the keys that have an effect; they win over the others when equally near
     */
    public static Optional<String> nearest(String unknown, Set<String> used) {
        return known(used)
                .min(Comparator.comparingInt(key -> edits(unknown, key)))
                .filter(key -> edits(unknown, key) <= Math.max(1, unknown.length() / 3));
    }

    private static Stream<String> known(Set<String> used) {
        return Stream.concat(used.stream(), ALL.keySet().stream()).filter(key -> !key.endsWith("."));
    }

    /** Neither the case nor a missing {@code pinfold.} counts. */
    private static int edits(String unknown, String known) {
        String a = unknown.toLowerCase(Locale.ROOT);
        String b = known.toLowerCase(Locale.ROOT);
        return Math.min(distance(a, b), distance(a, b.replace("pinfold.", "")));
    }

    /**
     * {@return whether a key is almost one that has an effect or is refused} A family such as {@code admin.} would take it for a key without effect.
     *
     * @param used the keys that have an effect
     */
    public static boolean isMisspelled(String key, Set<String> used) {
        boolean isMember = key.matches("\\D+\\d+") && edits(key.replaceAll("\\d", ""), "server.") <= 2;
        return isMember
                || !ALL.containsKey(key)
                        && known(used)
                                .filter(known -> used.contains(known) || !isHarmless(known))
                                .anyMatch(known -> edits(key, known) <= Math.min(2, key.length() / 4));
    }

    /** {@return whether a key of ZooKeeper is accepted here and changes nothing} */
    private static boolean isHarmless(String key) {
        Meaning meaning = ALL.get(key);
        return meaning != null && meaning.refusal() == Refusal.NEVER;
    }

    /** Edits (insert, delete, replace, swap of neighbours) that turn one word into the other. */
    private static int distance(String a, String b) {
        int[][] d = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    d[i][j] = i + j;
                    continue;
                }
                int replace = d[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                d[i][j] = Math.min(replace, 1 + Math.min(d[i - 1][j], d[i][j - 1]));
                boolean swapped =
                        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
                if (swapped) {
                    d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
                }
            }
        }
        return d[a.length()][b.length()];
    }

    private static Map<String, Meaning> all() {
        Map<String, Meaning> all = new TreeMap<>();
        putRefused(all);
        putIgnored(all);
        return all;
    }

    private static void putRefused(Map<String, Meaning> all) {
        put(all, Refusal.ALWAYS, "all voting members have the same weight; remove the key", "weight. group.");
        put(all, Refusal.UNPROVEN_MEMBERS, PEER_PROOF, """
            quorum.auth.enableSasl quorum.auth.serverRequireSasl quorum.auth.learnerRequireSasl\
            """);
        put(
                all,
                Refusal.UNCHECKED_CLIENTS,
                "revocation is not checked online; use pinfold.ssl.crlFile",
                "ssl.crl ssl.ocsp");
        put(
                all,
                Refusal.UNCHECKED_MEMBERS,
                "revocation is not checked online; use pinfold.ssl.quorum.crlFile",
                "ssl.quorum.crl ssl.quorum.ocsp");
        put(all, Refusal.CLIENT_TLS, OWN_TLS, "ssl.authProvider ssl.context.supplier.class");
        put(all, Refusal.MEMBER_TLS, OWN_TLS, "ssl.quorum.context.supplier.class");
        put(
                all,
                Refusal.METRICS_PORT,
                "the metrics port has no TLS; remove the metricsProvider keys, and scrape the admin port with admin.forceHttps=true",
                "metricsProvider.httpsPort");
        put(
                all,
                Refusal.ALWAYS,
                "jute.maxbuffer limits a multiRead request, and its reply is limited to 16 MiB or less; remove the key",
                "multiRead.maxOps multiRead.maxResponseBytes");
    }

    private static void putIgnored(Map<String, Meaning> all) {
        put(all, "members use Pinfold's replication protocol, whose timeout is pinfold.electionTimeout", """
            initLimit syncLimit connectToLearnerMasterLimit electionAlg syncEnabled version oraclePath cnxTimeout
            multiAddress. electionPortBindRetry observerMasterPort observerMaster. observer. quorum.cnxn.threads.size
            commitLogCount snapshotSizeFactor learner. leader. follower. fastleader. maxConcurrentSnapSyncs
            maxConcurrentDiffSyncs maxTimeToWaitForEpoch quorumCnxnTimeoutMs messageTracker. forceSnapshotSync
            leaderConnectDelayDuringRetryMs forward_learner_requests_to_commit_processor_disabled\
            """);
        put(all, "the server ID is read from the file myid in dataDir", "myid");
        put(
                all,
                "ZooKeeper ignores it too; to require logins, set sessionRequireClientSASLAuth=true",
                "requireClientAuthScheme");
        put(all, "the leader always serves clients", "leaderServes");
        put(all, "all sessions are known to all members", "localSessionsEnabled localSessionsUpgradingEnabled");
        put(all, "the server.N line of a member says whether it is an observer", "peerType");
        put(all, "reconfig always checks the access control list of /zookeeper/config", "skipReconfigACL");
        put(all, PEER_PROOF, "quorum.auth.");

        put(all, "changed certificate files are always reloaded", "sslQuorumReloadCertFiles client.certReload");
        put(all, "members use either TLS or none; stop all of them to change that", "portUnification");
        put(
                all,
                "members always verify host names, unless ssl.quorum.hostnameVerification=false",
                "ssl.quorum.clientHostnameVerification");
        put(
                all,
                "the server uses the JDK's TLS; pinfold.nativeCrypto=true speeds up handshakes with an RSA key, or with a key exchange other than X25519",
                "ssl.sslProvider ssl.quorum.sslProvider");
        put(all, "the server uses the JDK's TLS; the configuration page lists its keys", """
            fips-mode ssl.allowReverseDnsLookup ssl.quorum.allowReverseDnsLookup
            ssl.handshakeDetectionTimeoutMillis ssl.quorum.handshakeDetectionTimeoutMillis\
            """);
        put(
                all,
                "the key is unknown, so Pinfold cannot tell what it protects; check that you do not rely on it",
                "ssl.");
        put(
                all,
                "the schemes digest, ip, x509, sasl and ensemble are built in, and others are refused",
                "authProvider.");
        put(
                all,
                "a server needs only its keytab, and has no tickets to renew",
                "jaasLoginRenew requireKerberosConfig kerberos.shutdownTimeoutMs");
        put(all, "it applies only to clients", "sasl. ssl.client.keyStore. hostProvider. shuffleDnsResponse");
        put(all, "clients whose login fails are never served", "allowSaslFailedClients");
        put(all, "users are defined in pinfold.saslUsersFile, and the user super matches every sasl entry", """
            SASLAuthenticationProvider. letAnySaslUserDoX\
            """);
        put(all, "the ip identity is always the remote address of the connection", "IPAuthenticationProvider.");
        put(all, "access control lists are checked once, when the leader processes the request", "enableEagerACLCheck");

        put(all, "the admin port does not have this feature", "admin. metricsProvider.");
        put(all, "the server keeps no per-path statistics", "pathStats.");
        put(all, "audit events always go to the logger io.pinfold.audit", "audit.impl.class");

        put(all, "old snapshots and logs are deleted as soon as they are no longer needed", "autopurge.purgeInterval");
        put(all, "znodes with a time to live always use the format of ZooKeeper 3.5.4 and later", "emulate353TTLNodes");
        put(all, "the files have their own format and sizes", """
            preAllocSize snapSizeLimitInKb txnLogSizeLimitInKb snapshot. digest.enabled closeSessionTxn.enabled
            serializeLastProcessedZxid.enabled db.autocreate datadir.autocreate fsync.warningthresholdms\
            """);

        put(all, "maxCnxns and maxClientCnxns limit connections", """
            connectionMaxTokens connectionTokenFillTime connectionTokenFillCount connectionFreezeTime
            connectionDropIncrease connectionDropDecrease connectionDecreaseRatio connection_throttle_tokens
            connection_throttle_fill_time connection_throttle_fill_count connection_throttle_freeze_time
            connection_throttle_drop_increase connection_throttle_drop_decrease connection_throttle_decrease_ratio
            connection_throttle_weight_enabled connection_throttle_global_session_weight
            connection_throttle_local_session_weight connection_throttle_renew_session_weight
            clientPortListenBacklog outstandingHandshake.\
            """);
        put(all, "globalOutstandingLimit and pinfold.connectionMemory limit requests", """
            requestThrottleLimit requestThrottleStallTime requestThrottleDropStale requestStaleLatencyCheck
            requestStaleConnectionCheck request_throttle_max_requests request_throttle_stall_time
            request_throttle_drop_stale request_stale_latency_check request_stale_connection_check request_throttler.
            throttledOpWaitTime throttled_op_wait_time advancedFlowControlEnabled largeRequestMaxBytes
            largeRequestThreshold jute.maxbuffer.extrasize\
            """);
        put(all, "it tunes a ZooKeeper component that Pinfold does not have", """
            serverCnxnFactory flushDelay maxWriteQueuePollTime maxBatchSize tcpKeepAlive clientTcpKeepAlive netty. nio.
            maxResponseCacheSize maxGetChildrenResponseCacheSize watchManagerName watcherCleanThreadsNum
            watcherCleanThreshold watcherCleanIntervalInSeconds maxInProcessingDeadWatchers bitHashCacheSize
            commitProcessor. intBufferStartingSizeBytes jvm.pause.\
            """);
    }

    private static void put(Map<String, Meaning> all, String reason, String keys) {
        put(all, Refusal.NEVER, reason, keys);
    }

    private static void put(Map<String, Meaning> all, Refusal refusal, String reason, String keys) {
        for (String key : keys.split("\\s+")) {
            all.put(key, new Meaning(reason, refusal));
        }
    }
}
