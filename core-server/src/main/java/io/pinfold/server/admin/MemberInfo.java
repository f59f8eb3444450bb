package io.pinfold.server.admin;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What does not change while a member runs. Immutable.
 *
 * @param version of this software
 * @param memberId its number
 * @param port where clients are served, as configured; -1 for nowhere
 * @param securePort where they are served with TLS, as configured; -1 for nowhere
 * @param dataDir the directory of log and snapshots; null in memory
 * @param logDir where the log is; null in memory
 * @param tickMillis unit of time of sessions
 * @param minSessionMillis shortest session timeout
 * @param maxSessionMillis longest session timeout
 * @param maxClientCnxns connections of one address
 * @param maxRequestBytes the length of the longest request of a client
 * @param ensemble whether there are, or may be, other members
 * @param hasTwoPeerSecrets whether it accepts both the old and the new secret of the members
 * @param startNanos when it started, on the engine's clock
 * @param words the four-letter words that are answered
 * @param configuration the configuration file as it was read, without secrets; empty without one
 * @param directory what the data directory held a moment ago; never blocks
 * @param certificates when those expire that this server shows to {@code clients}, {@code members} and {@code operators}
 * @param waitingHandshakes how many TLS handshakes of clients wait for a thread
 * @param monitor knows the alarms
 * @param followed how a ZooKeeper ensemble is followed, as one JSON object in one line; null if there is none
 */
public record MemberInfo(
        String version,
        int memberId,
        int port,
        int securePort,
        @Nullable Path dataDir,
        @Nullable Path logDir,
        int tickMillis,
        int minSessionMillis,
        int maxSessionMillis,
        int maxClientCnxns,
        int maxRequestBytes,
        boolean ensemble,
        boolean hasTwoPeerSecrets,
        long startNanos,
        Set<String> words,
        String configuration,
        Supplier<DataDirectoryInfo> directory,
        Supplier<Map<String, Instant>> certificates,
        IntSupplier waitingHandshakes,
        Supplier<MonitorProvider.Monitor> monitor,
        @Nullable Supplier<String> followed) {
    /** {@return Pinfold's release, such as {@code 1.0.0}, without the ZooKeeper version and the build time that surround it} */
    public String release() {
        return version.replaceFirst(".*?-pinfold-([^,]*).*", "$1");
    }
}
