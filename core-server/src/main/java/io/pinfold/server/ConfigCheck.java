package io.pinfold.server;

import io.pinfold.server.admin.FourLetterWords;
import io.pinfold.server.consensus.ClusterMembership;
import io.pinfold.server.engine.Policy;
import io.pinfold.server.move.DirectoryMarker;
import io.pinfold.server.storage.FileDisk;
import io.pinfold.server.storage.SplitDisk;
import io.pinfold.server.storage.Storage;
import io.pinfold.server.transport.LoginOptions;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.netty.ReloadingSslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses configurations that cannot work or are not safe, before anything is opened. Changes nothing. Stateless. */
final class ConfigCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PinfoldServer.class);

    private ConfigCheck() {}

    static void check(ServerConfig config) {
        config.security().checkClients(config.clientAddress());
        ServerConfigMapper.peerAddresses(config).forEach(config.security()::checkPeers);
        checkConsole(config);
        checkLogins(config.security(), config.policy().values().login());
        conflicts(config).forEach(conflict -> LOG.warn("settings-conflict reason={}", conflict.getMessage()));
        warnOfMisspelled(config);
        OwnHost.warnIfLoopback(config);
        warnOfDisabledProtections(config);
        if (!LiveMoveHost.tookOver(config)) {
            checkMove(config);
        }
        try {
            checkFiles(config);
        } catch (IOException e) {
            throw new ConfigException(String.valueOf(e.getMessage()), e);
        }
        checkTrust(config.security().clients(), "ssl.clientAuth=none");
        checkTrust(config.security().onPlainPort(), "ssl.clientAuth=none");
        checkTrust(config.adminAddress() == null ? null : config.adminTls(), "admin.needClientAuth=false");
        if (!config.members().isEmpty() && !config.security().hasPeerSecret()) {
            checkPeerTrust(config.security().acceptingPeers());
            checkPeerTrust(config.security().diallingPeers());
        }
    }

    /** {@return the settings that contradict each other} A file with one is refused; a configuration in code gets a warning. */
    static List<ConfigException> conflicts(ServerConfig config) {
        List<ConfigException> conflicts = new ArrayList<>();
        if (config.heartbeat().multipliedBy(2).compareTo(config.electionTimeout()) > 0) {
            conflicts.add(ConfigException.of(
                    Setting.HEARTBEAT.key,
                    "=" + config.heartbeat().toMillis()
                            + " is more than half of pinfold.electionTimeout="
                            + config.electionTimeout().toMillis()));
        }
        if (config.minSessionTimeout().compareTo(config.maxSessionTimeout()) > 0) {
            conflicts.add(ConfigException.of(
                    Setting.MIN_SESSION.key,
                    "=" + config.minSessionTimeout().toMillis() + " is more than maxSessionTimeout="
                            + config.maxSessionTimeout().toMillis()));
        }
        return conflicts;
    }

    /** Names settings that cannot have any effect, because they were probably misspelled. */
    private static void warnOfMisspelled(ServerConfig config) {
        Set<String> words = new TreeSet<>(config.fourLetterWords());
        FourLetterWords.known().forEach(words::remove);
        if (!words.isEmpty()) {
            withoutEffect("4lw.commands.whitelist", words, "there are no such four-letter words");
        }
        LoginOptions logins = config.security().logins();
        Set<String> users = new TreeSet<>(logins.saslSuperUsers());
        users.removeAll(logins.saslUsers().keySet());
        if (!users.isEmpty() && logins.kerberos() == null && !logins.saslUsers().isEmpty()) {
            withoutEffect("superUser", users, "pinfold.saslUsersFile has no such users, so nobody has their rights");
        }
    }

    private static void warnOfDisabledProtections(ServerConfig config) {
        TransportSecurity security = config.security();
        disabled(!config.policy().aclsEnforced(), "skipACL", "every client can read and change every znode");
        disabled(!config.forceSync(), "forceSync", "a power failure can lose acknowledged writes");
        disabled(config.audit() == AuditLevel.NONE, "audit.enable", "security events are not logged");
        disabled(config.zooKeeperPasswords(), "pinfold.zooKeeperPasswords", "a session ID is enough to take a session");
        disabled(
                security.plaintextClients() || security.plaintextPeers(),
                "pinfold.allowPlaintext",
                "other machines may connect without TLS");
        warnOfTls("ssl.", security.clients() == null ? security.onPlainPort() : security.clients());
        warnOfTls("ssl.quorum.", security.peers());
    }

    private static void warnOfTls(String prefix, @Nullable TlsConfig tls) {
        if (tls != null) {
            disabled(!tls.hostNamesCompared(), prefix + "hostnameVerification", "host names are not verified");
            disabled(
                    tls.clients() != TlsConfig.PeerCertificate.NEEDED,
                    prefix + "clientAuth",
                    "no certificate is required");
        }
    }

    private static void disabled(boolean isDisabled, String key, String consequence) {
        if (isDisabled) {
            LOG.warn("protection-disabled key={} reason={}", key, consequence);
        }
    }

    /** Explains how to shrink an ensemble if its configuration no longer lists a majority, and refuses a start that can never serve. */
    static void checkMembers(ServerConfig config, ClusterMembership agreed) {
        ClusterMembership listed = ServerConfigMapper.membership(config);
        if (config.followedEnsemble() != null || agreed.isQuorum(id -> listed.find(id) != null)) {
            return;
        }
        String problem = "the data belongs to an ensemble with the voters " + agreed.voters()
                + ", but a majority of them is not listed in the configuration. Deleting server.N lines removes members"
                + " only if a majority of the voters remains, and at least three. To shrink the ensemble further, restore the"
                + " lines, start the members with reconfigEnabled=true, and run"
                + " reconfig -remove N for each. If they are gone for good, use pinfold export DATA_DIR --to COPY and pinfold"
                + " import COPY --data NEW_DIR; this member may lack the latest writes";
        if (config.members().isEmpty() && !config.policy().readOnlyMode()) {
            throw new ConfigException(problem);
        }
        LOG.warn("configuration-differs member={} reason={}", config.memberId(), problem);
    }

    static void withoutEffect(String key, Set<String> values, String reason) {
        LOG.warn("setting-without-effect key={} value={} reason={}", key, String.join(",", values), reason);
    }

    /** Refuses a server that asks clients for what it lets none of them prove. */
    private static void checkLogins(TransportSecurity security, Policy.Login login) {
        Set<String> possible = new TreeSet<>(Set.of("ip"));
        if (!login.digestAlgorithm().isEmpty()) {
            possible.add("digest");
        }
        if (security.logins().hasSasl()) {
            possible.add("sasl");
        }
        if (security.clients() != null || security.onPlainPort() != null) {
            possible.add("x509");
        }
        Set<String> required = login.requiredSchemes();
        if (!required.isEmpty() && required.stream().noneMatch(possible::contains)) {
            throw new ConfigException("clients must authenticate by " + String.join(" or ", required)
                    + ", and none of them can: for sasl, set java.security.auth.login.config for Kerberos or"
                    + " pinfold.saslUsersFile for passwords; for x509, set secureClientPort");
        }
    }

    private static void checkTrust(@Nullable TlsConfig clients, String alternative) {
        if (clients != null && clients.clients() != TlsConfig.PeerCertificate.NOT_ASKED) {
            requireTrustStore(
                    clients,
                    "clients are asked for certificates",
                    "ssl.trustStore.location to the authority of your clients, or set " + alternative);
        }
    }

    private static void checkPeerTrust(@Nullable TlsConfig peers) {
        if (peers != null && !peers.hostNamesCompared()) {
            requireTrustStore(
                    peers,
                    "members rely on certificates whose host names they do not verify",
                    "ssl.quorum.trustStore.location to the authority of your members, or set"
                            + " ssl.quorum.hostnameVerification=true");
        }
    }

    /** Without a readable trust store, Java trusts the public authorities, from which anybody can get a certificate. */
    private static void requireTrustStore(TlsConfig tls, String reason, String remedy) {
        String ofJvm = System.getProperty("javax.net.ssl.trustStore", "");
        if (tls.trust() == null && tls.managers() == null && !isTrustStore(ofJvm)) {
            String cause = ofJvm.isEmpty() ? "there is no trust store" : "Java cannot read " + ofJvm;
            throw new ConfigException(reason + ", but " + cause
                    + ", so a certificate of any public authority would be accepted. Set " + remedy);
        }
    }

    /** {@code NONE} is Java's name for a store that is not a file, such as a hardware token. */
    private static boolean isTrustStore(String name) {
        return name.equals("NONE") || (Files.isRegularFile(Path.of(name)) && Files.isReadable(Path.of(name)));
    }

    private static void checkConsole(ServerConfig config) {
        if (config.console() == ConsoleMode.OFF) {
            return;
        }
        InetSocketAddress admin = config.adminAddress();
        if (admin == null || admin.getAddress() == null) {
            throw ConfigException.of(Setting.CONSOLE.key, " needs the admin port; set admin.serverPort");
        }
        TlsConfig tls = config.adminTls();
        boolean isGuarded = tls != null
                && (tls.clients() == TlsConfig.PeerCertificate.NEEDED
                        || !config.security().logins().saslUsers().isEmpty());
        if (!admin.getAddress().isLoopbackAddress() && !isGuarded) {
            throw ConfigException.of(
                    Setting.CONSOLE.key,
                    " would be served to other machines, because admin.serverAddress is "
                            + admin.getHostString()
                            + "; set it to 127.0.0.1 and use an SSH tunnel, or set admin.forceHttps=true"
                            + " and pinfold.saslUsersFile or admin.needClientAuth=true");
        }
    }

    /** Reads what the server needs, for nothing but to see that it can be used. */
    private static void checkFiles(ServerConfig config) throws IOException {
        Path dataDir = config.dataDir();
        if (dataDir != null) {
            SplitDisk.check(dataDir, config.dataLogDir());
        }
        TransportSecurity security = config.security();
        TlsConfig admin = config.adminAddress() == null ? null : config.adminTls();
        TlsConfig[] all = {security.clients(), security.onPlainPort(), security.acceptingPeers(), admin};
        for (@Nullable TlsConfig tls : all) {
            if (tls != null) {
                ReloadingSslContext.forServer(tls).close();
            }
        }
        TlsConfig dialling = security.diallingPeers();
        if (dialling != null) {
            ReloadingSslContext.forClient(dialling).close();
        }
    }

    /** Refuses to follow ZooKeeper with other data than its copy, and to use that copy for anything else. */
    private static void checkMove(ServerConfig config) {
        Path dir = config.dataDir();
        boolean isCopy = dir != null && DirectoryMarker.FOLLOWS_ZOOKEEPER.exists(dir);
        if (config.followedEnsemble() == null) {
            if (isCopy) {
                throw ConfigException.of(
                        Setting.DATA_DIR.key,
                        "=" + dir + " holds a copy of a running ZooKeeper ensemble; set pinfold.follow,"
                                + " or use another directory");
            }
            if (config.clientsWhileFollowing()) {
                throw ConfigException.of(Setting.FOLLOW_CLIENTS.key, "=true needs pinfold.follow");
            }
            return;
        }
        if (config.policy().readOnlyMode()) {
            throw ConfigException.of(
                    Setting.FOLLOW.key, " and readonlymode.enabled are mutually exclusive; remove one of them");
        }
        // ZooKeeper's servers stop at a change that they cannot read, and then cannot load their own log. Nobody can
        // ask for their limit.
        if (config.clientsWhileFollowing() && config.maxFrameBytes() > ServerConfig.DEFAULT_MAX_FRAME_BYTES) {
            throw ConfigException.of(
                    Setting.MAX_FRAME.key,
                    "=" + config.maxFrameBytes() + " and pinfold.followClients=true are mutually"
                            + " exclusive, because larger changes can stop the ZooKeeper servers; remove one of them");
        }
        try {
            LiveMoveHost.open(config);
            if (dir != null && !isCopy && Files.isDirectory(dir) && Storage.isOn(new FileDisk(dir))) {
                throw ConfigException.of(
                        Setting.DATA_DIR.key,
                        "=" + dir + " holds data of a standalone server, and pinfold.follow"
                                + " would replace it; use another directory");
            }
        } catch (IOException e) {
            throw ConfigException.of(Setting.FOLLOW.key, "=" + config.followedEnsemble() + ": " + e.getMessage(), e);
        }
    }

    /** A server that starts empty beside ZooKeeper's data would look like a loss of all of it. */
    static void checkDataDir(Path dataDir) {
        if (DirectoryMarker.IMPORT_UNFINISHED.exists(dataDir)) {
            throw ConfigException.of(
                    Setting.DATA_DIR.key,
                    "=" + dataDir + " holds only a part of the data of Apache ZooKeeper, because an"
                            + " import did not finish; delete it and import again");
        }
        Path inside = dataDir.resolve("version-2");
        try (Stream<Path> files = Files.isDirectory(inside) ? Files.list(inside) : Stream.empty()) {
            if (files.anyMatch(file -> file.getFileName().toString().matches("(log|snapshot)\\..*"))) {
                throw ConfigException.of(
                        Setting.DATA_DIR.key,
                        "=" + dataDir + " holds data of Apache ZooKeeper; convert it with"
                                + " pinfold import into another directory");
            }
        } catch (IOException e) {
            throw ConfigException.of(Setting.DATA_DIR.key, "=" + dataDir + " cannot be read: " + e.getMessage(), e);
        }
    }
}
