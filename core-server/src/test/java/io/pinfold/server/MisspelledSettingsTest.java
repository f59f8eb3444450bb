package io.pinfold.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@ResourceLock(ServerWords.LOG)
class MisspelledSettingsTest {
    @Test
    void valuesWithoutEffectAreNamed(@TempDir Path dir) throws Exception {
        Path users = Files.createFile(
                dir.resolve("users"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(users, "admin:secret\n");
        ServerConfig config = ServerConfig.standalone()
                .withClientPort(0)
                .withFourLetterWords(Set.of("srvr", "mnrt"))
                .withSecurity(
                        TransportSecurity.defaults().withSaslUsersFile(users).withSaslSuperUser("admni"));
        try (ServerWords words = new ServerWords()) {
            PinfoldServer.start(config).close();

            assertTrue(words.contain("setting-without-effect key=4lw.commands.whitelist value=mnrt "), words::toString);
            assertTrue(words.contain("setting-without-effect key=superUser value=admni "), words::toString);
        }
    }

    @Test
    void fileWithoutTheSectionOfTheServerIsNamed(@TempDir Path dir) throws Exception {
        Path logins = Files.writeString(
                dir.resolve("jaas.conf"), "server { com.sun.security.auth.module.Krb5LoginModule required; };\n");
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve("data") + "\nclientPort=0\njava.security.auth.login.config=" + logins + "\n");
        try (ServerWords words = new ServerWords()) {
            ServerConfig.load(file);

            assertTrue(
                    words.contain("setting-without-effect key=java.security.auth.login.config value=" + logins),
                    words::toString);
        }
    }

    @Test
    void ambiguousValuesAndDisabledProtectionsAreLogged(@TempDir Path dir) throws Exception {
        Path file = Files.writeString(
                dir.resolve("zoo.cfg"),
                "dataDir=" + dir.resolve("data") + "\nclientPort=0\nskipACL=yes\nforceSync=false\npinfold.jmx=false\n");
        try (ServerWords words = new ServerWords()) {
            PinfoldServer.start(ServerConfig.load(file)).close();

            assertTrue(
                    words.contain("setting-ambiguous key=forceSync value=false effective=true", "forceSync=no"),
                    words::toString);
            assertTrue(words.contain("protection-disabled key=skipACL "), words::toString);
        }
    }
}
