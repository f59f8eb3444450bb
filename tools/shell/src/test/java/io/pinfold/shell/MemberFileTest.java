package io.pinfold.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberFileTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "sever.3=c:2888:3888",
                "Server.3=c:2888",
                "sever.3=c\\:2888\\:3888",
                "server=c\\:2888\\:3888",
                "tickTime=2000server.3\\=c\\:2888\\:3888",
                "server3 = c:2888:3888:participant;2181",
                "server 3=c:2888",
                "sever.3: [::1]:2888:3888",
                "sever.3 c:2888:3888",
                "server=c:2888:3888",
                "c:2888:3888;2181",
                "[::1]:2888:3888:observer",
                "\"server.3=c:2888:3888\"",
                "\u00A0server.3=c:2888:3888",
                "tickTime=2000server.3=c:2888:3888",
                "ssl.keyStore.password=secretserver.3=c:2888:3888",
                "group.1=1:2:3server.3 = c:2888:3888"
            })
    void lineThatResemblesAMemberIsRefused(String line) {
        Exception refusal =
                assertThrows(IllegalArgumentException.class, () -> MemberFile.members(List.of("server.1=a:1:2", line)));
        assertTrue(refusal.getMessage().startsWith("line 2 "), refusal::toString);
    }

    @Test
    void byteOrderMarksOfConcatenatedFilesAreIgnored() {
        assertEquals(
                "server.1=a:1:2,server.2=b:1:2",
                MemberFile.members(List.of("\uFEFFserver.1=a:1:2", "\uFEFFserver.2=b:1:2")));
    }

    @Test
    void fileThatPropertiesHasStoredIsRead() throws IOException {
        Properties settings = new Properties();
        settings.setProperty("server.1", "[::1]:2888:3888:participant;127.0.0.1:2181");
        settings.setProperty("group.1", "1:2:3");
        settings.setProperty("DigestAuthenticationProvider.superDigest", "admin1:0sxEug2Dpm/NpzMPieOlFREd9Ao=");
        StringWriter file = new StringWriter();
        settings.store(file, "written by a tool");

        assertEquals(
                "server.1=[::1]:2888:3888:participant;127.0.0.1:2181",
                MemberFile.members(file.toString().lines().toList()));
    }

    @Test
    void fileWithoutMembersIsRefusedWithTheReason() {
        Exception refusal = assertThrows(
                IllegalArgumentException.class,
                () -> MemberFile.members(List.of("dataDir=/data", "dynamicConfigFile=/conf/members")));
        assertTrue(refusal.getMessage().matches(".*no server.N line.*dynamicConfigFile.*"), refusal::toString);
    }

    @Test
    void otherSettingsAndCommentsAreSkipped() {
        String file = """
                dataDir=C:/zookeeper
                clientPortAddress=2001:0:0:0:0:0:0:1
                admin.serverAddress: 2001:db8::1
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
                DigestAuthenticationProvider.superDigest=admin1:0sxEug2Dpm/NpzMPieOlFREd9Ao=
                4lw.commands.whitelist=srvr, mntr
                group.1=1:2:3
                weight.1=1
                ssl.keyStore.password=ab:12:34

                  server.1=a:1:2;2181 # rack 1, row 2
                server.2=[::1]:1:2;2181;2281
                #server.3=c:1:2
                ! server.4=d:1:2
                version=100000000
                """;
        assertEquals(
                "server.1=a:1:2;2181,server.2=[::1]:1:2;2181;2281",
                MemberFile.members(file.lines().toList()));
    }
}
