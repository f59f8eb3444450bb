package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenAddressTest {
    @ParameterizedTest
    @CsvSource({
        "0.0.0.0, 127.0.0.1, 127.0.0.1",
        "0.0.0.0, [::1], 0:0:0:0:0:0:0:1",
        "0.0.0.0, '', 0.0.0.0",
        "0.0.0.0, 0.0.0.0, 0.0.0.0",
        "127.0.0.1, 192.0.2.1, 127.0.0.1"
    })
    void hostOnWhichMembersAgreedRestrictsOnlyTheAddressThatStandsForAll(String own, String host, String expected)
            throws Exception {
        ListenAddress moved = new ListenAddress(new InetSocketAddress(own, 1), null, true).at(host, 2);

        assertEquals(expected, moved.address().getAddress().getHostAddress());
        assertEquals(2, moved.address().getPort());
    }
}
