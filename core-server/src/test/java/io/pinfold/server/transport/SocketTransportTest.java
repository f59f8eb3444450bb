package io.pinfold.server.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.PinfoldClient;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Timeout(180)
@EnabledOnOs(OS.LINUX)
class SocketTransportTest {
    @ParameterizedTest
    @CsvSource({"false, NioSocketChannel", "true, EpollSocketChannel"})
    void embeddedServerUsesEpollOnlyWhereJavaDoesNotWarn(boolean hasNativeAccess, String channel) throws Exception {
        assertEquals(channel + "\n", PlainJvm.outputOf(List.of(), hasNativeAccess, Application.class));
    }

    static final class Application {
        static void main() throws Exception {
            try (PinfoldServer server =
                            PinfoldServer.start(ServerConfig.standalone().withClientPort(0));
                    PinfoldClient client = PinfoldClient.connect("127.0.0.1:" + server.clientPort())) {
                client.create("/served", null);
            }
            IO.println(SocketTransport.ofThisMachine().clientChannel().getSimpleName());
        }
    }
}
