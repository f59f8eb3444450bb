package io.pinfold.packaging;

import static io.pinfold.packaging.Sandbox.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.packaging.ImageRoot.Result;
import io.pinfold.server.ConfigException;
import io.pinfold.server.ServerConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the image's entry point without a container, and reads the result with the server's own parser. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class EntrypointTest {
    private static final String SERVERS =
            "server.1=one:2888:3888;2181 server.2=two:2888:3888;2182\nserver.3=three:2888:3888;2183";

    private ImageRoot image;

    @BeforeEach
    void createImage(@TempDir Path dir) throws IOException {
        image = new ImageRoot(dir);
    }

    @Test
    void withoutVariablesTheServerIsConfiguredAsByThePackage() throws Exception {
        ServerConfig packaged = ServerConfig.load(Files.writeString(
                image.path("packaged.cfg"),
                Files.readString(Path.of("src/conf/zoo.cfg"))
                        .replace(
                                "/var/lib/pinfold",
                                image.path("var/lib/pinfold").toString())));

        ServerConfig config = start();

        assertTrue(config.clientsKeptLocal());
        assertEquals(packaged.dataDir(), config.dataDir());
        assertEquals(packaged.clientPort(), config.clientPort());
        assertEquals(packaged.adminAddress(), config.adminAddress());
        assertEquals(packaged.maxSessionTimeout(), config.maxSessionTimeout());
        assertEquals(List.of(), config.ignoredKeys());
    }

    @Test
    void variablesDescribeAMemberOfAnEnsemble() throws Exception {
        image.set("ZOO_MY_ID", "2").set("ZOO_SERVERS", SERVERS).set("PINFOLD_ALLOW_PLAINTEXT", "all");

        ServerConfig config = start();

        assertEquals(2, config.memberId());
        assertEquals(3, config.members().size());
        assertEquals(2182, config.clientPort());
        assertEquals(Duration.ofSeconds(40), config.maxSessionTimeout());
        assertTrue(config.security().plaintextClients() && config.security().plaintextPeers());
        assertEquals(new Result(0, ""), image.start());
    }

    @ParameterizedTest
    @CsvSource({
        "ZOO_TICK_TIME, 500, tickTime=500",
        "ZOO_INIT_LIMIT, 7, initLimit=7",
        "ZOO_SYNC_LIMIT, 4, syncLimit=4",
        "ZOO_MAX_CLIENT_CNXNS, 0, maxClientCnxns=0",
        "ZOO_STANDALONE_ENABLED, false, standaloneEnabled=false",
        "ZOO_ADMINSERVER_ENABLED, false, admin.enableServer=false",
        "ZOO_AUTOPURGE_PURGEINTERVAL, 1, autopurge.purgeInterval=1",
        "ZOO_AUTOPURGE_SNAPRETAINCOUNT, 9, autopurge.snapRetainCount=9",
        "ZOO_4LW_COMMANDS_WHITELIST, 'ruok, srvr', '4lw.commands.whitelist=ruok, srvr'",
        "ZOO_CFG_EXTRA, snapCount=77 4lw.commands.whitelist=*, 4lw.commands.whitelist=*",
        "ZOO_CFG_EXTRA, clientPort=2199, clientPort=2199"
    })
    void variableBecomesItsKey(String variable, String value, String line) throws Exception {
        image.set(variable, value);

        assertContains(line + "\n", start().fileText());
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', false",
        "clients, '', false",
        "all, '', true",
        "all, -Dzookeeper.admin.serverAddress=127.0.0.1, false"
    })
    void adminPortIsOpenOnlyIfAllPlaintextIsAllowed(String allowed, String flags, boolean isOpen) throws Exception {
        image.set("PINFOLD_ALLOW_PLAINTEXT", allowed).set("JVMFLAGS", flags);

        assertEquals(isOpen, start().adminAddress().getAddress().isAnyLocalAddress());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "none", "clients", "peers"})
    void logNamesTheVariableThatAllowsPlaintext(String allowed) throws Exception {
        image.set("PINFOLD_ALLOW_PLAINTEXT", allowed);

        assertContains("set PINFOLD_ALLOW_PLAINTEXT=all", image.start().output());
    }

    @Test
    void jvmOptionsOfBothImagesApply() throws Exception {
        image.write("conf/java.env", "export SERVER_JVMFLAGS=\"$SERVER_JVMFLAGS -Dfile\"\n")
                .set("ZK_SERVER_HEAP", "300")
                .set("SERVER_JVMFLAGS", "-Dserver")
                .set("JVMFLAGS", "-Dflags")
                .set("PINFOLD_JAVA_OPTS", "-Down");

        start();

        assertEquals(List.of("-Xmx300m", "-Dserver", "-Dfile", "-Dflags", "-Down"), image.javaOptions());
    }

    @ParameterizedTest
    @ValueSource(strings = {"etc/pinfold/zoo.cfg", "conf/zoo.cfg"})
    void mountedConfigurationWinsAndTheLogNamesTheUnusedVariables(String file) throws Exception {
        image.write(file, "dataDir = " + image.path("data") + "\r\n" + SERVERS.replace(' ', '\n'))
                .mount("data")
                .set("ZOO_MY_ID", "3")
                .set("ZOO_TICK_TIME", "500")
                .set("PINFOLD_ALLOW_PLAINTEXT", "all");

        ServerConfig config = start();

        assertEquals(List.of("server", image.path(file).toString()), image.arguments());
        assertEquals(3, config.memberId());
        assertFalse(config.clientsKeptLocal());
        assertEquals(
                "pinfold: ZOO_TICK_TIME has no effect with the configuration " + image.path(file) + "\n",
                image.start().output());
    }

    @Test
    void logNamesAnUnknownVariableButNotItsValue() throws Exception {
        String log = image.set("ZOO_SERVER_PASSWORDS", "hidden").start().output();

        assertContains("ZOO_SERVER_PASSWORDS has no effect", log);
        assertFalse(log.contains("hidden"), log);
    }

    @Test
    void volumesAtThePathsOfZooKeeperAreUsed() throws Exception {
        assertNull(start().dataLogDir());

        image.mount("data").mount("datalog");

        assertEquals(image.path("data"), start().dataDir());
        assertEquals(image.path("datalog"), start().dataLogDir());
    }

    @Test
    void serverIdThatIsMountedAloneIsUsedWithAWarning() throws Exception {
        image.write("data/myid", "2\n").set("ZOO_SERVERS", SERVERS);

        assertEquals(2, start().memberId());
        assertContains("data is not a volume", image.start().output());
    }

    @Test
    void existingDataStaysInUseIfAnotherVolumeIsAdded() throws Exception {
        image.write("var/lib/pinfold/identity-a", "").mount("data").write("data/backup", "");

        assertEquals(image.path("var/lib/pinfold"), start().dataDir());
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/version-2/snapshot.0", "datalog/version-2/log.1"})
    void dataOfZooKeeperIsRefused(String file) throws Exception {
        image.mount("data").mount("datalog").write(file, "");

        assertRefused("holds data of Apache ZooKeeper. Convert it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"data/identity-a", "datalog/log-0000000000000001"})
    void dataThatTheServerWouldLeaveOutIsRefused(String file) throws Exception {
        String elsewhere = image.path("elsewhere").toString();
        image.write(file, "").set("ZOO_DATA_DIR", elsewhere).set("ZOO_DATA_LOG_DIR", elsewhere);

        assertRefused("holds data, but the server would use " + elsewhere);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void everyMemberSaysHowToRenumberServerZero(String id) throws Exception {
        image.set("ZOO_MY_ID", id).set("ZOO_SERVERS", "server.0=a:2888:3888 server.1=b:2888:3888 server.2=c:2888:3888");

        String message = assertThrows(ConfigException.class, this::start).getMessage();

        assertContains("Rename it to server.3 in the configuration of every member (ZOO_SERVERS", message);
        assertContains("set ZOO_MY_ID=3", message);
        assertFalse(Files.exists(image.path("var/lib/pinfold/myid")));
    }

    @ParameterizedTest
    @CsvSource({
        "ZOO_MY_ID, 0, or to 1 for a single server",
        "ZOO_MY_ID, 255, from 1 to 254",
        "ZOO_MY_ID, one, from 1 to 254",
        "PINFOLD_ALLOW_PLAINTEXT, true, 'none, clients, peers or all'"
    })
    void invalidValueIsRefusedByName(String variable, String value, String advice) throws Exception {
        image.set(variable, value);

        assertRefused(variable + "=" + value + " is not valid");
        assertRefused(advice);
    }

    @ParameterizedTest
    @CsvSource({"2, server.02", "02, server.2", "002, server.02", "010, server.10"})
    void healthCheckFindsItsPortIfTheIdHasLeadingZeros(String id, String key) throws Exception {
        image.program("bin/curl", "#!/bin/sh\ncase $* in *telnet://127.0.0.1:2182) echo up ;; *) exit 7 ;; esac\n");
        image.set("ZOO_MY_ID", id).set("ZOO_SERVERS", SERVERS.replace("server.2", key));

        assertEquals(2182, start().clientPort());
        assertEquals(new Result(0, ""), image.run("healthcheck"));
    }

    @Test
    void volumeOfAnotherMemberIsRefused() throws Exception {
        image.write("var/lib/pinfold/myid", "1\n").set("ZOO_MY_ID", "2");

        assertRefused("belongs to member 1");
    }

    @Test
    void otherCommandsAreRunAsTheyAre() throws Exception {
        for (List<String> command : List.of(List.of("ls", "/a b"), List.of("server", "--memory"), List.of("--help"))) {
            assertEquals(new Result(0, ""), image.run("entrypoint", command.toArray(String[]::new)));
            assertEquals(command, image.arguments());
        }
    }

    private ServerConfig start() throws Exception {
        Result result = image.start();
        assertEquals(0, result.exitCode(), result.output());
        Properties properties = new Properties();
        for (String option : image.javaOptions()) {
            if (option.startsWith("-Dzookeeper.")) {
                properties.put(option.substring(2, option.indexOf('=')), option.substring(option.indexOf('=') + 1));
            }
        }
        return ServerConfig.load(Path.of(image.arguments().get(1)), properties);
    }

    private void assertRefused(String reason) throws Exception {
        Result result = image.start();
        assertEquals(2, result.exitCode(), result.output());
        assertContains(reason, result.output());
        assertFalse(Files.exists(image.path("started")));
    }
}
