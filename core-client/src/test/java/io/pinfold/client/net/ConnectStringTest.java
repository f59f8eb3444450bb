package io.pinfold.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pinfold.BadArgumentsException;
import io.pinfold.client.PinfoldClient;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Valid and invalid connect strings. */
class ConnectStringTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "localhost                     | [localhost:2181]                    |",
                "localhost:2182                | [localhost:2182]                    |",
                "a:1,b:2,c                     | [a:1, b:2, c:2181]                  |",
                " a:1 , b                      | [a:1, b:2181]                       |",
                "a_b-c.d:1                     | [a_b-c.d:1]                         |",
                "127.0.0.1:2181/               | [127.0.0.1:2181]                    |",
                "127.0.0.1/app                 | [127.0.0.1:2181]                    | /app",
                "a:1,b:2/app/team              | [a:1, b:2]                          | /app/team",
                "[::1]:2182                    | [[::1]:2182]                        |",
                "[::1],[fe80::1]:7/x           | [[::1]:2181, [fe80::1]:7]           | /x",
                "::1                           | [[::1]:2181]                        |",
                "2001:db8::7,a/x               | [[2001:db8::7]:2181, a:2181]        | /x",
                "::1:21811                     | [[::1]:21811]                       |",
                "1:2:3:4:5:6:7:8:2181          | [[1:2:3:4:5:6:7:8]:2181]            |",
                "::ffff:10.0.0.7:2181          | [[::ffff:10.0.0.7]:2181]            |",
                "fe80::1%eth0:2182             | [[fe80::1%eth0]:2182]               |",
                "[fe80::1%eth0]:2182           | [[fe80::1%eth0]:2182]               |",
                "a/x,y                         | [a:2181]                            | /x,y",
            })
    void validConnectStringsAreParsed(String text, String servers, String chroot) {
        ConnectString parsed = ConnectString.parse(text);

        assertEquals(servers, parsed.servers().toString());
        assertEquals(chroot == null ? "" : chroot, parsed.chroot());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a:0            | \"0\" is not a valid port",
                "a:65536        | \"65536\" is not a valid port",
                "a:             | \"\" is not a valid port",
                "a:x            | \"x\" is not a valid port",
                "a,             | an empty server",
                ",a             | an empty server",
                "/app           | an empty server",
                ":2181          | \"\" is not a valid host name",
                "a*b:1          | \"a*b\" is not a valid host name",
                "::1:2181       | [::1]:2181 if 2181 is the port, else [::1:2181]:2181",
                "2001:db8::7:80 | [2001:db8::7]:80 if 80 is the port",
                "a:1:2          | neither host:port nor an IPv6 address",
                "dns-srv://zk.a | it begins with \"dns-srv://\", but DNS SRV records are not supported; list the servers",
                "zk://a:1       | it begins with \"zk://\"; remove that prefix",
                "a;b            | put commas between servers",
                "a:1;b:1        | put commas between servers",
                "a:1 b:1        | put commas between servers",
                "a:1/x,b:1/x    | it lists servers after the chroot",
                "a:1/x,b:1      | it lists servers after the chroot",
                "a b            | Expected: host:port,host:port/chroot",
                "[::1           | no closing bracket",
                "[]:1           | no closing bracket",
                "[::1]x         | after the bracket",
                "a/x/           | ends with '/'",
                "a//x           | empty element",
                "a/../x         | relative element",
            })
    void invalidConnectStringsAreRefusedWithTheReason(String text, String reason) {
        var failure = assertThrows(BadArgumentsException.class, () -> PinfoldClient.builder(text));

        assertTrue(failure.getMessage().contains(reason), failure.getMessage());
    }

    @Test
    void emptyConnectStringsAreRefused() {
        assertThrows(BadArgumentsException.class, () -> ConnectString.parse(""));
        assertThrows(BadArgumentsException.class, () -> ConnectString.parse("  "));
        assertThrows(BadArgumentsException.class, () -> ConnectString.parse(null));
    }

    @Test
    void addressesAlwaysHaveAPortAndCanBeResolved() {
        assertEquals(
                List.of("[::1]:2181", "a:7"), ConnectString.parse("::1,a:7/app").addresses());
        assertEquals(2181, ConnectString.resolve("::1").getPort());
        assertTrue(ConnectString.resolve("[::1]:7").getAddress().isLoopbackAddress());
    }
}
