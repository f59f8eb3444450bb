package io.pinfold.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.server.ServerConfig.IgnoredKey;
import io.pinfold.tls.TlsConfig;
import io.pinfold.tls.TlsConfig.PeerCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerConfigTest {
    @TempDir
    private Path dir;

    @Test
    void aFileWithoutAnAddressServesThisMachineUntilItAllowsMore() throws IOException {
        ServerConfig local = load("clientPort=1");
        assertTrue(local.clientsKeptLocal());
        assertEquals("127.0.0.1", local.clientAddress().getHostAddress());

        ServerConfig allowed = load("clientPort=1\npinfold.allowPlaintext=clients");
        assertFalse(allowed.clientsKeptLocal());
        assertTrue(allowed.clientAddress().isAnyLocalAddress());

        ServerConfig secure = load("clientPort=1\nsecureClientPort=2\nssl.keyStore.location=a.pem");
        assertTrue(secure.clientsKeptLocal());
        assertTrue(requireNonNull(secure.security().secureAddress()).isAnyLocalAddress());
    }

    @Test
    void aFileThatNamesAnAddressIsTakenAtItsWord() throws IOException {
        ServerConfig named = load("clientPort=1\nclientPortAddress=0.0.0.0");
        assertFalse(named.clientsKeptLocal());
        assertTrue(named.clientAddress().isAnyLocalAddress());
        assertThrows(ConfigException.class, () -> PinfoldServer.start(named));
    }

    @Test
    void theAuditLogSaysWhatConcernsSecurityUnlessAFileSaysMoreOrNothing() throws IOException {
        assertEquals(AuditLevel.SECURITY, load("").audit());
        assertEquals(AuditLevel.ALL, load("audit.enable=true").audit());
        assertEquals(AuditLevel.NONE, load("audit.enable=false").audit());
    }

    @Test
    void standaloneServesTheLoopbackAddressFromMemory() {
        ServerConfig config = ServerConfig.standalone();

        assertEquals("127.0.0.1", config.clientAddress().getHostAddress());
        assertEquals(0, config.clientPort());
        assertNull(config.dataDir());
        assertTrue(config.forceSync());
        assertEquals(Duration.ofSeconds(4), config.minSessionTimeout());
        assertEquals(Duration.ofSeconds(40), config.maxSessionTimeout());
    }

    @Test
    void aChangedCopyLeavesTheOriginalAlone() {
        ServerConfig original = ServerConfig.standalone();

        ServerConfig changed = original.withClientPort(2181).withTickTime(Duration.ofMillis(500));

        assertEquals(0, original.clientPort());
        assertEquals(2181, changed.clientPort());
        assertEquals(Duration.ofSeconds(1), changed.minSessionTimeout());
        assertEquals(Duration.ofSeconds(10), changed.maxSessionTimeout());
    }

    @ParameterizedTest
    @MethodSource("withersOutOfRange")
    void withersRefuseValuesOutOfRange(Case<Function<ServerConfig, ServerConfig>> wither) {
        ConfigException e =
                assertThrows(ConfigException.class, () -> wither.input().apply(ServerConfig.standalone()));

        assertEquals(wither.expected(), e.getMessage());
    }

    static Stream<Case<Function<ServerConfig, ServerConfig>>> withersOutOfRange() {
        return Stream.of(
                new Case<>(c -> c.withClientPort(-1), "clientPort=-1 is out of range; expected 0 to 65535"),
                new Case<>(c -> c.withTickTime(Duration.ZERO), "tickTime=0 is out of range; expected 1 to 3600000"),
                new Case<>(c -> c.withMemberId(255), "myid=255 is out of range; expected 1 to 254"),
                new Case<>(c -> c.withMaxClientCnxns(-1), "maxClientCnxns=-1 is out of range; expected 0 or more"),
                new Case<>(
                        c -> c.withMaxFrameBytes(10), "jute.maxbuffer=10 is out of range; expected 1024 to 67108864"),
                new Case<>(
                        c -> c.withElectionTimeout(Duration.ofMillis(9)),
                        "pinfold.electionTimeout=9 is out of range; expected 10 to 60000"),
                new Case<>(
                        c -> c.withMembers(List.of(new MemberAddress(1, "a", 1), new MemberAddress(1, "b", 1))),
                        "server.1 is listed twice"),
                new Case<>(c -> c.withSnapCount(1), "snapCount=1 is out of range; expected 2 or more"));
    }

    @Test
    void aFileHasZooKeepersDefaults() throws IOException {
        ServerConfig config = load("");

        assertTrue(config.clientAddress().isLoopbackAddress());
        assertEquals(2181, config.clientPort());
        assertEquals(dir.resolve("data"), config.dataDir());
        assertEquals(Duration.ofSeconds(3), config.tickTime());
        assertEquals(Duration.ofSeconds(6), config.minSessionTimeout());
        assertEquals(Duration.ofSeconds(60), config.maxSessionTimeout());
        assertEquals(60, config.maxClientCnxns());
        assertEquals(100_000, config.snapCount());
        assertEquals(3, config.snapshotsRetained());
        assertEquals(0xfffff, config.maxFrameBytes());
        assertEquals(List.of(), config.ignoredKeys());
    }

    @ParameterizedTest
    @MethodSource("keysWithAnEffect")
    void keysReachTheirPlace(Case<String> line, Function<ServerConfig, Object> place) throws IOException {
        ServerConfig config = load(line.input());

        assertEquals(line.expected(), String.valueOf(place.apply(config)));
    }

    static Stream<Arguments> keysWithAnEffect() {
        return Stream.of(
                effect("tickTime=2000", "PT2S", ServerConfig::tickTime),
                effect("tickTime = 010", "PT0.01S", ServerConfig::tickTime),
                effect("clientPort: 0", "0", ServerConfig::clientPort),
                effect("clientPortAddress=127.0.0.1", "/127.0.0.1", ServerConfig::clientAddress),
                effect("minSessionTimeout=100", "PT0.1S", ServerConfig::minSessionTimeout),
                effect("minSessionTimeout=-1", "PT6S", ServerConfig::minSessionTimeout),
                effect("maxSessionTimeout=90000", "PT1M30S", ServerConfig::maxSessionTimeout),
                effect("maxClientCnxns=0", "0", ServerConfig::maxClientCnxns),
                effect("maxCnxns=500", "500", ServerConfig::maxConnections),
                effect("globalOutstandingLimit=7", "7", ServerConfig::maxOutstanding),
                effect("snapCount=9", "9", ServerConfig::snapCount),
                effect("autopurge.snapRetainCount=5", "5", ServerConfig::snapshotsRetained),
                effect("autopurge.snapRetainCount=1", "3", ServerConfig::snapshotsRetained),
                effect("jute.maxbuffer=0x1fffff", "2097151", ServerConfig::maxFrameBytes),
                effect("pinfold.electionTimeout=1000", "PT1S", ServerConfig::electionTimeout),
                effect("pinfold.heartbeat=20", "PT0.02S", ServerConfig::heartbeat),
                effect("forceSync=no", "false", ServerConfig::forceSync),
                effect("snapCount=5\\\n  0", "50", ServerConfig::snapCount));
    }

    private static Arguments effect(String line, String expected, Function<ServerConfig, Object> place) {
        return Arguments.of(new Case<>(line, expected), place);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientprot=2181       | clientprot is unknown; did you mean clientPort?
            clientport=2181       | clientport is unknown; did you mean clientPort?
            tickTme=2000          | tickTme is unknown; did you mean tickTime?
            dataDri=/tmp          | dataDri is unknown; did you mean dataDir?
            maxClientCnxn=1       | maxClientCnxn is unknown; did you mean maxClientCnxns?
            snapCont=5            | snapCont is unknown; did you mean snapCount?
            pinfold.wallpaper=red | pinfold.wallpaper is unknown
            sever.2=b:1:2         | sever.2 is unknown
            dynamicConfigFle=a    | dynamicConfigFle is unknown; did you mean dynamicConfigFile?
            sessionRequireClientSASL=true | sessionRequireClientSASL is unknown; did you mean sessionRequireClientSASLAuth?
            clientPort=abc        | clientPort=abc is not an integer; expected 0 to 65535
            clientPort=70000      | clientPort=70000 is out of range; expected 0 to 65535
            tickTime=0            | tickTime=0 is out of range; expected 1 to 3600000
            tickTime=             | tickTime= is not an integer; expected 1 to 3600000
            tickTime=99999999999999999999 | tickTime=99999999999999999999 is not an integer; expected 1 to 3600000
            maxClientCnxns=-1     | maxClientCnxns=-1 is out of range; expected 0 or more
            minSessionTimeout=0   | minSessionTimeout=0 is out of range; expected 1 or more
            minSessionTimeout=90000 | minSessionTimeout=90000 is more than maxSessionTimeout=60000
            forceSync=maybe       | forceSync=maybe is not valid; expected true or false
            jute.maxbuffer=5      | jute.maxbuffer=5 is out of range; expected 1024 to 67108864
            server.x=a:1:2        | server.x=x is not an integer; expected 1 to 254
            clientPortAddress=    | clientPortAddress is empty; expected a local host name or IP address
            dataDir=              | dataDir= is not a directory; expected a directory or a new path
            dynamicConfigFile=nil | dynamicConfigFile=nil: there is no such file
            """)
    void aBadLineIsOneSentence(String line, String message) {
        ConfigException e = assertThrows(ConfigException.class, () -> load(line));

        assertEquals(dir.resolve("zoo.cfg") + ", line 3: " + message, e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            clientPort=2181 | dataDir is missing; set it to the directory for the transaction log and snapshots
            dataDir=data    | clientPort is missing; set it to the port that clients connect to (0 to 65535)
            """)
    void whatIsNeededIsAskedFor(String content, String message) throws IOException {
        Path file = Files.writeString(dir.resolve("zoo.cfg"), content);

        ConfigException e = assertThrows(ConfigException.class, () -> ServerConfig.load(file));

        assertEquals(file + ": " + message, e.getMessage());
    }

    private static final String THREE =
            "server.1=a:1:2\nserver.2=[::1]:2888:3888:observer;0.0.0.0:2181\nserver.3=c:1:2\n";

    @Test
    void severalMembersAreAnEnsemble() throws IOException {
        myId("2");

        ServerConfig config = load(THREE + "quorumListenOnAllIPs=true");

        assertEquals(2, config.memberId());
        assertTrue(config.peersOnAllAddresses());
        assertEquals(
                List.of(
                        new MemberAddress(1, "a", 1, 2, false, ""),
                        new MemberAddress(2, "::1", 2888, 3888, true, "0.0.0.0:2181"),
                        new MemberAddress(3, "c", 1, 2, false, "")),
                config.members());
    }

    @Test
    void membersOfADynamicFileCountToo() throws IOException {
        myId("1");
        Path dynamic = Files.writeString(dir.resolve("zoo.cfg.dynamic"), THREE);

        assertEquals(3, load("dynamicConfigFile=" + dynamic).members().size());
    }

    @Test
    void aMemberMustKnowItsNumber() {
        ConfigException e = assertThrows(ConfigException.class, () -> load(THREE));

        assertEquals(
                dir.resolve("zoo.cfg") + ": there is no file " + dir.resolve("data/myid")
                        + "; create it with this server's ID, the N of one of server.1, server.2, server.3",
                e.getMessage());
    }

    @Test
    void aMemberMustBeAmongTheMembers() throws IOException {
        myId("4");

        ConfigException e = assertThrows(ConfigException.class, () -> load(THREE));

        assertEquals(
                dir.resolve("zoo.cfg") + ": the file has server.1, server.2, server.3, but " + dir.resolve("data/myid")
                        + " says that this is member 4; correct the one that is wrong",
                e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server.2=b              | server.2=b is not of the form host:peerPort:electionPort[:participant:observer][;[clientHost:]clientPort]
            server.2=b:x:3          | server.2=b:x:3 is not of the form host:peerPort:electionPort[:participant:observer][;[clientHost:]clientPort]
            server.2=b:1:2:learner  | server.2=b:1:2:learner is not of the form host:peerPort:electionPort[:participant:observer][;[clientHost:]clientPort]
            server.2=b:0:2          | server.2: the peer port must be between 1 and 65535, not 0
            weight.1=2              | weight.1=2 is not supported: all voting members have the same weight; remove the key
            pinfold.heartbeat=200   | pinfold.heartbeat=200 is more than half of pinfold.electionTimeout=300
            """)
    void aBadLineOfAnEnsembleIsOneSentence(String line, String message) throws IOException {
        myId("1");

        ConfigException e = assertThrows(ConfigException.class, () -> load("server.1=a:1:2\nserver.9=c:1:2\n" + line));

        assertEquals(
                dir.resolve("zoo.cfg") + ", line 5: " + message,
                e.getMessage().replace("participant|:", "participant:"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server.1=a:1:2:observer | server.1=a:1:2:observer is an observer, and there is no other member: an observer has no vote, so no write could succeed; remove :observer, or add the lines of the voting members
            server.0=a:1:2          | server.0 is not valid, because server IDs start at 1. Rename it to server.1 in the configuration of every member (ZOO_SERVERS in a container). On that member only, write 1 into the file myid in dataDir (and set ZOO_MY_ID=1 in a container). The other members keep their IDs
            """)
    void onlyMemberThatCannotWorkIsRefused(String line, String message) {
        ConfigException e = assertThrows(ConfigException.class, () -> load("clientPort=1\n" + line));

        assertEquals(dir.resolve("zoo.cfg") + ", line 4: " + message, e.getMessage());
    }

    @Test
    void onlyMemberIsAnEnsembleIfOthersMayJoin() throws IOException {
        assertEquals(List.of(), load("clientPort=1\nserver.1=127.0.0.1:1:2").members());

        ServerConfig config = load("clientPort=1\nserver.1=127.0.0.1:1:2\nstandaloneEnabled=false");

        assertEquals(List.of(new MemberAddress(1, "127.0.0.1", 1, 2, false, "")), config.members());
    }

    @Test
    void memberMayHaveSeveralAddresses() {
        MemberAddress member = MemberAddress.parse(1, "a:1:2|[::1]:3:4:observer;5");

        assertEquals(
                new MemberAddress(1, "a", 1, 2, true, "5", List.of(new MemberAddress(1, "::1", 3, 4, true, "5"))),
                member);
        assertThrows(ConfigException.class, () -> MemberAddress.parse(1, "a:1:2|"));
    }

    @Test
    void aMemberOfAnotherEnsembleDoesNotStart() {
        ServerConfig config = ServerConfig.standalone()
                .withMemberId(3)
                .withMembers(List.of(new MemberAddress(1, "127.0.0.1", 2888), new MemberAddress(2, "127.0.0.1", 2889)));

        ConfigException e = assertThrows(ConfigException.class, () -> PinfoldServer.start(config));

        assertEquals("there is no server.3 among the members", e.getMessage());
    }

    private void myId(String text) throws IOException {
        Files.createDirectories(dir.resolve("data"));
        Files.writeString(dir.resolve("data/myid"), text + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "'', 127.0.0.1:2181, 127.0.0.1",
        "pinfold.allowPlaintext=clients, 127.0.0.1:2181, 127.0.0.1",
        "pinfold.allowPlaintext=clients, 127.0.0.2:2181, 127.0.0.2",
        "clientPortAddress=0.0.0.0, 127.0.0.1:2181, 127.0.0.1",
        "clientPortAddress=127.0.0.2, 127.0.0.1:2181, 127.0.0.2",
        "clientPortAddress=127.0.0.2, 2181, 127.0.0.2",
        "'', 0.0.0.0:2181, 127.0.0.1",
        "'', 192.0.2.1:2181, 127.0.0.1",
        "pinfold.allowPlaintext=clients, 0.0.0.0:2181, 0.0.0.0"
    })
    void memberListensToClientsOnTheAddressOfItsLineAlsoIfTheFileHasClientPort(
            String line, String clients, String address) throws IOException {
        for (String others : List.of("", "\nserver.2=localhost:2889:3889\nserver.3=localhost:2890:3890")) {
            myId("1");
            ServerConfig config = load(line + "\nclientPort=2181\nserver.1=localhost:2888:3888;" + clients + others);

            assertEquals(address, config.clientAddress().getHostAddress());
            assertEquals(2181, config.clientPort());
        }
    }

    @Test
    void lineOfTheMemberDoesNotMoveThePortWithTls() throws IOException {
        ServerConfig config = load("secureClientPort=2281\nssl.keyStore.location=a.pem\nclientPort=2181\n"
                + "server.1=localhost:2888:3888;127.0.0.1:2181");

        assertEquals("127.0.0.1", config.clientAddress().getHostAddress());
        assertTrue(requireNonNull(config.security().secureAddress()).isAnyLocalAddress());
    }

    @Test
    void twoPortsForClientsAreRefused() {
        ConfigException e = assertThrows(
                ConfigException.class, () -> load("clientPort=2181\nserver.1=localhost:2888:3888;127.0.0.1:2182"));

        assertTrue(
                e.getMessage()
                        .endsWith("server.1=localhost:2888:3888;127.0.0.1:2182 has a client port that differs from"
                                + " clientPort=2181; correct one of them, or remove clientPort"),
                e.getMessage());
    }

    @Test
    void anotherPortWithoutAnAddressLeavesClientPortAsItIs() throws IOException {
        assertEquals(
                2181, load("clientPort=2181\nserver.1=localhost:2888:3888;2182").clientPort());
    }

    @Test
    void sameMembersMayBeInBothFiles() throws IOException {
        myId("1");
        String members = "server.1=localhost:2888:3888;2181\nserver.2=localhost:2889:3889;2182";
        Path dynamic = Files.writeString(dir.resolve("both.dynamic"), members);

        assertEquals(
                2, load(members + "\ndynamicConfigFile=" + dynamic).members().size());
    }

    @Test
    void theOnlyMembersLineMayGiveTheClientAddress() throws IOException {
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve("data") + "\nserver.1=localhost:2888:3888;127.0.0.1:2199\n");

        ServerConfig config = ServerConfig.load(file);

        assertEquals(2199, config.clientPort());
        assertEquals("127.0.0.1", config.clientAddress().getHostAddress());
    }

    @Test
    void certificateOfThePortForOperatorsIsCheckedBeforeTheStart() {
        Path missing = dir.resolve("missing.pem");
        ServerConfig config = ServerConfig.standalone()
                .withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .withAdminTls(TlsConfig.defaults().withIdentity(missing, missing));

        ConfigException e = assertThrows(ConfigException.class, () -> PinfoldServer.check(config));

        assertTrue(e.getMessage().contains(missing + ", which does not exist"), e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "sessionRequireClientSASLAuth=true",
                "enforce.auth.enabled=true\nenforce.auth.schemes=sasl, x509",
                "enforce.auth.enabled=true\nenforce.auth.schemes=digest\nDigestAuthenticationProvider.enabled=false"
            })
    void serverThatRequiresWhatNobodyCanProveDoesNotStart(String lines) throws IOException {
        ServerConfig config = load(lines);

        ConfigException e = assertThrows(ConfigException.class, () -> PinfoldServer.check(config));

        assertTrue(e.getMessage().startsWith("clients must authenticate by "), e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "enforce.auth.enabled=true | enforce.auth.enabled=true needs enforce.auth.schemes, such as sasl or x509",
                "enforce.auth.enabled=true; enforce.auth.schemes=kerberos | enforce.auth.schemes",
                "DigestAuthenticationProvider.digestAlg=SHA-0 | this JVM does not have the hash SHA-0 for digests"
            })
    void rulesForLoginsThatCannotBeFollowedAreRefused(String lines, String message) {
        ConfigException e = assertThrows(ConfigException.class, () -> load(lines.replace("; ", "\n")));

        assertTrue(e.getMessage().contains(message), e.getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "quorum.auth.serverRequireSasl=true | server.1=localhost:1:2; server.2=localhost:3:4 | sslQuorum=true;"
                        + " ssl.quorum.keyStore.location=a.pem",
                "ssl.crl=true | secureClientPort=1; ssl.keyStore.location=a.pem | secureClientPort=1;"
                        + " ssl.keyStore.location=a.pem; pinfold.ssl.crlFile=b.pem",
                "ssl.quorum.ocsp=true | sslQuorum=true; ssl.quorum.keyStore.location=a.pem | ''",
                "ssl.context.supplier.class=a.B | secureClientPort=1; ssl.keyStore.location=a.pem | ''",
                "ssl.authProvider=own | client.portUnification=true; ssl.keyStore.location=a.pem | ''"
            })
    void rulesOfAccessThatAreNotSupportedStopTheStartWhereTheyWouldCount(String rule, String refused, String accepted)
            throws IOException {
        myId("1");
        String key = rule.substring(0, rule.indexOf('='));

        ConfigException e = assertThrows(ConfigException.class, () -> load(rule + "\n" + refused.replace("; ", "\n")));
        assertTrue(e.getMessage().contains(rule + " is not supported: "), e.getMessage());
        assertEquals(
                List.of(key),
                load(rule + "\n" + accepted.replace("; ", "\n")).ignoredKeys().stream()
                        .map(IgnoredKey::key)
                        .toList());
        assertEquals(
                List.of(key),
                load(key + "=false\n" + refused.replace("; ", "\n")).ignoredKeys().stream()
                        .map(IgnoredKey::key)
                        .toList());
    }

    @Test
    @Tag("slow")
    void operatorsAreServedOverHttpsWithTheCertificateOfTheMembers() throws IOException {
        String members = "sslQuorum=true\nssl.quorum.keyStore.location=a.pem\n";

        ServerConfig open = load(members + "admin.serverPort=0\nadmin.forceHttps=true");
        ServerConfig closed = load(members + "admin.serverPort=0\nadmin.forceHttps=true\nadmin.needClientAuth=true");

        assertEquals(PeerCertificate.NOT_ASKED, open.adminTls().clients());
        assertEquals(PeerCertificate.NEEDED, closed.adminTls().clients());
        assertEquals(Path.of("a.pem"), closed.adminTls().certificates());
        ConfigException bare = assertThrows(ConfigException.class, () -> load("admin.forceHttps=true"));
        assertTrue(bare.getMessage().contains("needs a certificate"), bare.getMessage());
        ConfigException plain =
                assertThrows(ConfigException.class, () -> load("admin.serverPort=0\nadmin.needClientAuth=true"));
        assertTrue(plain.getMessage().contains("admin.forceHttps=true"), plain.getMessage());
    }

    @Test
    void systemPropertiesOfZooKeeperCountLikeLinesThatTheFileDoesNotHave() throws IOException {
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"), "clientPort=1\ndataDir=" + dir.resolve("data") + "\nmaxCnxns=7\n");
        Properties system = new Properties();
        Map.of(
                        "zookeeper.snapCount", "5",
                        "jute.maxbuffer", "2048",
                        "readonlymode.enabled", "true",
                        "zookeeper.enforce.auth.enabled", "true",
                        "zookeeper.enforce.auth.schemes", "digest",
                        "zookeeper.maxCnxns", "8",
                        "zookeeper.tickTime", "9",
                        "zookeeper.preAllocSize", "9",
                        "zookeeper.log.dir", "/x",
                        "java.io.tmpdir", "/tmp")
                .forEach(system::setProperty);

        ServerConfig config = ServerConfig.load(file, system);

        assertEquals(5, config.snapCount());
        assertEquals(2048, config.maxFrameBytes());
        assertTrue(config.policy().readOnlyMode());
        assertEquals(Set.of("digest"), config.policy().values().login().requiredSchemes());
        assertEquals(7, config.maxConnections());
        assertEquals(
                List.of(
                        "-Dzookeeper.log.dir has no effect: this server has no such setting",
                        "-Dzookeeper.maxCnxns has no effect: the file has maxCnxns",
                        "-Dzookeeper.tickTime has no effect: set tickTime in the configuration file",
                        "preAllocSize has no effect: the files have their own format and sizes"),
                config.ignoredKeys().stream().map(IgnoredKey::toString).toList());

        system.setProperty("zookeeper.snapCount", "x");
        ConfigException e = assertThrows(ConfigException.class, () -> ServerConfig.load(file, system));
        assertTrue(e.getMessage().startsWith("-Dzookeeper.snapCount: snapCount=x is not an integer"));
    }

    @Test
    void filesThatNameDifferentMembersAreRefused() throws IOException {
        Path members = Files.writeString(dir.resolve("members"), "server.1=localhost:3:4\n");

        ConfigException e =
                assertThrows(ConfigException.class, () -> load("server.1=localhost:1:2\ndynamicConfigFile=" + members));

        assertTrue(e.getMessage().contains("server.1 is in the same file as dynamicConfigFile"), e.getMessage());
    }

    @Test
    void ownKeyWithoutThePrefixOfSystemPropertiesIsReported() throws IOException {
        Path file = Files.writeString(dir.resolve("zoo.cfg"), "clientPort=1\ndataDir=" + dir.resolve("data"));
        Properties system = new Properties();
        system.setProperty("pinfold.dataLimit", "4000000");

        String ignored = ServerConfig.load(file, system).ignoredKeys().toString();

        assertTrue(ignored.contains("write -Dzookeeper.pinfold.dataLimit"), ignored);
    }

    @Test
    void nearMissOfAKeyWithoutEffectIsOnlyReported() throws IOException {
        assertEquals(
                "[autopurge.purgeInteval has no effect: the key is unknown; did you mean autopurge.purgeInterval?]",
                load("autopurge.purgeInteval=12").ignoredKeys().toString());
        assertThrows(ConfigException.class, () -> load("autopurge.snapRetainCont=12"));
    }

    @Test
    void keysWithThePrefixOfSystemPropertiesAreReportedUnlessTheyRestrictAccess() throws IOException {
        assertEquals(
                "zookeeper.snapCount has no effect: only system properties have the prefix zookeeper; write"
                        + " snapCount",
                load("zookeeper.snapCount=5").ignoredKeys().get(0).toString());
        assertThrows(ConfigException.class, () -> load("zookeeper.enforce.auth.enabled=true"));
        assertThrows(ConfigException.class, () -> load("zookeeper.quorum.auth.enableSasl=true"));
        assertThrows(ConfigException.class, () -> load("zookeeper.snapCuont=5"));
    }

    /** What the guide for administrators of the release names, by its names for a file and for properties of the JVM. */
    @Test
    void everythingThatTunesApacheZooKeeperIsAccepted() throws IOException {
        String keys = """
                advancedFlowControlEnabled bitHashCacheSize clientPortListenBacklog clientTcpKeepAlive cnxTimeout
                commitLogCount commitProcessor.maxCommitBatchSize commitProcessor.maxReadBatchSize
                commitProcessor.numWorkerThreads connectToLearnerMasterLimit connectionDecreaseRatio
                connectionDropDecrease connectionDropIncrease connectionFreezeTime connectionMaxTokens
                connectionTokenFillCount connectionTokenFillTime connection_throttle_decrease_ratio
                connection_throttle_drop_decrease connection_throttle_drop_increase connection_throttle_fill_count
                connection_throttle_fill_time connection_throttle_freeze_time connection_throttle_global_session_weight
                connection_throttle_local_session_weight connection_throttle_renew_session_weight
                connection_throttle_tokens connection_throttle_weight_enabled datadir.autocreate db.autocreate
                digest.enabled electionPortBindRetry enableEagerACLCheck fastleader.maxNotificationInterval
                fastleader.minNotificationInterval flushDelay fsync.warningthresholdms jute.maxbuffer.extrasize
                largeRequestMaxBytes largeRequestThreshold leader.maxConcurrentDiffSyncs leader.maxConcurrentSnapSyncs
                leader.maxTimeToWaitForEpoch leaderServes learner.closeSocketAsync maxBatchSize
                maxConcurrentDiffSyncs maxConcurrentSnapSyncs maxGetChildrenResponseCacheSize
                maxInProcessingDeadWatchers maxResponseCacheSize maxTimeToWaitForEpoch maxWriteQueuePollTime
                messageTracker.BufferSize messageTracker.Enabled multiAddress.enabled
                multiAddress.reachabilityCheckEnabled multiAddress.reachabilityCheckTimeoutMs
                netty.advancedFlowControl.enabled netty.server.outstandingHandshake.limit nio.numSelectorThreads
                nio.numWorkerThreads observer.election.DelayMs observer.reconnectDelayMs observer.syncEnabled
                outstandingHandshake.limit preAllocSize quorumCnxnTimeoutMs requestStaleConnectionCheck
                requestStaleLatencyCheck requestThrottleDropStale requestThrottleLimit requestThrottleStallTime
                request_stale_connection_check request_stale_latency_check request_throttle_drop_stale
                request_throttle_max_requests request_throttle_stall_time request_throttler.shutdownTimeout
                serverCnxnFactory snapSizeLimitInKb snapshot.trust.empty syncEnabled tcpKeepAlive throttledOpWaitTime
                throttled_op_wait_time txnLogSizeLimitInKb watchManagerName watcherCleanIntervalInSeconds
                watcherCleanThreadsNum watcherCleanThreshold""";
        List<String> names = List.of(keys.split("\\s+"));

        ServerConfig config = load(String.join("=1\n", names) + "=1");

        assertEquals(
                names,
                config.ignoredKeys().stream().map(IgnoredKey::key).sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "initLimit=10",
                "syncLimit=5",
                "server.1=localhost:2888:3888",
                "ssl.context.supplier.class=x",
                "authProvider.1=a.B",
                "emulate353TTLNodes=true",
                "autopurge.purgeInterval=1"
            })
    void keysOfZooKeeperWithoutEffectAreReported(String line) throws IOException {
        ServerConfig config = load(line);

        assertEquals(1, config.ignoredKeys().size());
        IgnoredKey ignored = config.ignoredKeys().get(0);
        assertEquals(line.substring(0, line.indexOf('=')), ignored.key());
        assertFalse(ignored.reason().isBlank());
    }

    @Test
    void schemeOfZooKeeperThatIsBuiltInIsNotReported() throws IOException {
        String provider = "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider";

        assertEquals(List.of(), load(provider).ignoredKeys());
    }

    @Test
    void theWhitelistNamesTheWordsThatAreAnswered() throws IOException {
        assertEquals(Set.of("srvr"), load("").fourLetterWords());
        assertEquals(
                Set.of("stat", "mntr"),
                load("4lw.commands.whitelist=stat, mntr").fourLetterWords());
        assertTrue(load("4lw.commands.whitelist=*").fourLetterWords().containsAll(Set.of("ruok", "cons", "wchp")));
    }

    @Test
    void operatorsAreServedOnlyWhenAskedForAndOnLoopbackUnlessToldOtherwise() throws IOException {
        assertNull(load("").adminAddress());
        assertEquals(9000, load("admin.serverPort=9000").adminAddress().getPort(), "who names a port wants it");
        assertNull(load("admin.enableServer=false\nadmin.serverPort=9000").adminAddress());
        assertEquals(
                new InetSocketAddress("127.0.0.1", 8080),
                load("admin.enableServer=true").adminAddress());
        assertEquals(
                new InetSocketAddress("0.0.0.0", 9000),
                load("admin.enableServer=true\nadmin.serverPort=9000\nadmin.serverAddress=0.0.0.0")
                        .adminAddress());
    }

    @Test
    void theExporterOfMetricsHasAnAddressOfItsOwn() throws IOException {
        String provider = "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider";

        assertNull(load("metricsProvider.httpPort=7001").metricsAddress());
        assertEquals(new InetSocketAddress("127.0.0.1", 7000), load(provider).metricsAddress());
        assertEquals(
                new InetSocketAddress("127.0.0.1", 7001),
                load(provider + "\nmetricsProvider.httpPort=7001").metricsAddress());
        assertThrows(ConfigException.class, () -> load("metricsProvider.className=Other"));
    }

    @Test
    void anIgnoredKeyReadsAsASentence() {
        assertEquals("peerType has no effect: why", new IgnoredKey("peerType", "why").toString());
    }

    @Test
    void myidNumbersTheMember() throws IOException {
        Files.createDirectories(dir.resolve("data"));
        Files.writeString(dir.resolve("data/myid"), "42\n");

        assertEquals(
                42,
                load("server.1=localhost:2888:3888\nserver.42=localhost:2889:3889")
                        .memberId());
    }

    @Test
    void aBadMyidIsOneSentence() throws IOException {
        Files.createDirectories(dir.resolve("data"));
        Path myId = Files.writeString(dir.resolve("data/myid"), "first\n");

        ConfigException e = assertThrows(ConfigException.class, () -> load(""));

        assertEquals(
                dir.resolve("zoo.cfg") + ": " + myId + "=first is not an integer; expected 1 to 254", e.getMessage());
    }

    @Test
    void dataOfZooKeeperIsNotStartedOver() throws IOException {
        Files.createDirectories(dir.resolve("data/version-2"));
        Files.writeString(dir.resolve("data/version-2/snapshot.0"), "");

        ConfigException e = assertThrows(ConfigException.class, () -> load(""));
        ServerConfig embedded = ServerConfig.standalone().withDataDir(dir.resolve("data"));

        assertTrue(e.getMessage().contains("holds data of Apache ZooKeeper"), e.getMessage());
        assertThrows(ConfigException.class, () -> PinfoldServer.start(embedded));
    }

    @Test
    void aMissingFileIsOneSentence() {
        Path file = dir.resolve("none.cfg");

        ConfigException e = assertThrows(ConfigException.class, () -> ServerConfig.load(file));

        assertEquals(file + ": there is no such file", e.getMessage());
    }

    /** Loads a file with the two keys that are needed and some more lines, which win. */
    private ServerConfig load(String lines) throws IOException {
        String content = "dataDir=" + dir.resolve("data") + "\nclientPort=2181\n" + lines + "\n";
        return ServerConfig.load(Files.writeString(dir.resolve("zoo.cfg"), content));
    }

    private record Case<T>(T input, String expected) {
        @Override
        public String toString() {
            return input instanceof String text ? text : expected;
        }
    }
}
