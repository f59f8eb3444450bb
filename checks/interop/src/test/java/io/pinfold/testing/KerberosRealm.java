package io.pinfold.testing;

import io.pinfold.server.ServerConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.KdcConfigKey;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.jspecify.annotations.Nullable;

/**
 * A realm with a real KDC on the loopback interface, which this JVM uses until {@link #close()}. Its tests run alone, because a JVM has one
 * {@code krb5.conf}. Not thread-safe.
 */
final class KerberosRealm implements AutoCloseable {
    static final String NAME = "PINFOLD.TEST";
    static final String MEMBER = "zkquorum/localhost@" + NAME;
    static final String SERVICE = "zookeeper/localhost@" + NAME;
    static final String JAAS = "java.security.auth.login.config";
    static final String CONFIGURATION = "java.security.krb5.conf";
    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule";

    private final Path directory;
    private final SimpleKdcServer kdc;
    /** Messages over TCP have the same frames as those of ZooKeeper. */
    private final FaultProxy road;

    /**
     * Starts the KDC, with the service.
     *
     * @param directory for its files
     * @param life how long tickets are valid
     */
    KerberosRealm(Path directory, Duration life) throws IOException, KrbException, LoginException {
        this.directory = directory;
        kdc = new SimpleKdcServer();
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcRealm(NAME);
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(FreePort.pick());
        kdc.getKdcConfig().setLong(KdcConfigKey.MAXIMUM_TICKET_LIFETIME, life.toSeconds());
        kdc.getKdcConfig().setLong(KdcConfigKey.MINIMUM_TICKET_LIFETIME, 1L);
        kdc.init();
        kdc.start();
        road = FaultProxy.to(kdc.getKdcSetting().getKdcTcpPort());
        Path file = Files.writeString(
                directory.resolve("krb5.conf"), """
                [libdefaults]
                    default_realm = %s
                    udp_preference_limit = 1
                    kdc_timeout = 2000
                    max_retries = 1
                    dns_lookup_kdc = false
                    ticket_lifetime = %ds
                [realms]
                    %s = {
                        kdc = 127.0.0.1:%d
                    }
                """.formatted(NAME, life.toSeconds(), NAME, road.port()));
        System.setProperty(CONFIGURATION, file.toString());
        keytab(SERVICE);
        check(life);
    }

    /** {@return a new keytab with the key of a new principal} */
    Path keytab(String principal) throws KrbException {
        File file =
                directory.resolve(principal.replaceAll("\\W", "-") + ".keytab").toFile();
        if (!file.exists()) {
            kdc.createPrincipal(principal);
            kdc.exportPrincipal(principal, file);
        }
        return file.toPath();
    }

    /** Gives a principal a new key, and its keytab that key alone. */
    void changeKey(String principal) throws KrbException, IOException {
        Path keytab = keytab(principal);
        kdc.getKadmin().updateKeys(principal);
        Files.delete(keytab);
        kdc.exportPrincipal(principal, keytab.toFile());
    }

    /** The KDC does not know a principal any more, whose keytab stays. */
    void delete(String principal) throws KrbException {
        kdc.deletePrincipal(principal);
    }

    /** {@return a file with the two sections of a member of an ensemble} */
    Path jaasOfMember(String principal) throws IOException, KrbException {
        return jaasOfMember(principal, principal);
    }

    /** {@return the same for a member that accepts connections as one principal and makes them as another} */
    Path jaasOfMember(String server, String learner) throws IOException, KrbException {
        return Files.writeString(
                Files.createTempFile(directory, "member", ".conf"),
                Files.readString(jaas("QuorumServer", server)) + Files.readString(jaas("QuorumLearner", learner)));
    }

    /** {@return a file with one section of a JAAS configuration} */
    Path jaas(String section, String principal) throws IOException, KrbException {
        return Files.writeString(
                directory.resolve(section + "-" + principal.replaceAll("\\W", "-") + ".conf"),
                """
                %s {
                    %s required useKeyTab=true storeKey=true useTicketCache=false
                        keyTab="%s" principal="%s";
                };
                """.formatted(section, MODULE, keytab(principal), principal));
    }

    /** {@return a server that is configured as an operator of ZooKeeper does it} */
    ServerConfig server(Path jaas, Map<String, String> more) throws IOException {
        Path data = Files.createTempDirectory(directory, "data");
        Properties properties = new Properties();
        properties.setProperty(JAAS, jaas.toString());
        properties.putAll(more);
        return ServerConfig.load(Files.writeString(data.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=0
                clientPortAddress=127.0.0.1
                forceSync=no
                admin.enableServer=false
                authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
                """.formatted(data)), properties);
    }

    /**
     * {@return one of two members that are configured as an operator of ZooKeeper does it}
     *
     * @param ports those of both members for each other
     * @param jaas null for a member that proves nothing
     */
    ServerConfig member(int id, int[] ports, @Nullable Path jaas) throws IOException {
        return member(id, ports, jaas, "localhost", "");
    }

    /** {@return the same with another name for both members' host, and with lines that override the usual ones} */
    ServerConfig member(int id, int[] ports, @Nullable Path jaas, String host, String lines) throws IOException {
        Path data = Files.createTempDirectory(directory, "data");
        Files.writeString(data.resolve("myid"), Integer.toString(id));
        Properties properties = new Properties();
        String auth = "";
        if (jaas != null) {
            properties.setProperty(JAAS, jaas.toString());
            auth = """
                    quorum.auth.enableSasl=true
                    quorum.auth.learnerRequireSasl=true
                    quorum.auth.serverRequireSasl=true
                    quorum.auth.kerberos.servicePrincipal=zkquorum/_HOST
                    """;
        }
        return ServerConfig.load(
                Files.writeString(
                        data.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=0
                clientPortAddress=127.0.0.1
                forceSync=no
                admin.enableServer=false
                server.1=%s:%d:1
                server.2=%s:%d:1
                %s
                """.formatted(data, host, ports[0], host, ports[1], auth + lines)),
                properties);
    }

    /** The next clients of this JVM log in as somebody. */
    void configureClients(String principal, AppConfigurationEntry... furtherModules) throws KrbException {
        AppConfigurationEntry module = new AppConfigurationEntry(
                MODULE,
                AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
                Map.of(
                        "useKeyTab", "true",
                        "storeKey", "true",
                        "refreshKrb5Config", "true",
                        "keyTab", keytab(principal).toString(),
                        "principal", principal));
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                return name.equals("Client")
                        ? Stream.concat(Stream.of(module), Stream.of(furtherModules))
                                .toArray(AppConfigurationEntry[]::new)
                        : null;
            }
        });
    }

    /** The KDC cannot be reached, or can again. */
    void reachable(boolean isReachable) {
        if (isReachable) {
            road.restore();
        } else {
            road.isolate();
        }
    }

    /** Shows that tickets end as they should, and lets the JDK read {@code krb5.conf}. */
    private void check(Duration life) throws KrbException, LoginException {
        configureClients("first");
        LoginContext login = new LoginContext("Client");
        login.login();
        KerberosTicket ticket = login.getSubject()
                .getPrivateCredentials(KerberosTicket.class)
                .iterator()
                .next();
        Instant end = ticket.getEndTime().toInstant();
        if (end.isAfter(Instant.now().plus(life))) {
            throw new IllegalStateException("A ticket ends only at " + end);
        }
    }

    @Override
    public void close() throws KrbException {
        System.clearProperty(CONFIGURATION);
        Configuration.setConfiguration(null);
        road.close();
        kdc.stop();
    }
}
