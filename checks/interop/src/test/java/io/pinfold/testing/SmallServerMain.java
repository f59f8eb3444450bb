package io.pinfold.testing;

import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.ServicePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/**
 * The main class of our server in its own process with little memory and full access for every client:
 * {@code SmallServerMain DATA_DIR PORT [MAX_SESSION_TIMEOUT]}.
 */
final class SmallServerMain {
    private SmallServerMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        ServerConfig config = ServerConfig.standalone()
                .withDataDir(Path.of(arguments[0]))
                .withClientPort(Integer.parseInt(arguments[1]))
                .withTickTime(Duration.ofMillis(500))
                .withMinSessionTimeout(Duration.ofSeconds(1))
                .withMaxSessionTimeout(arguments.length > 2 ? Duration.parse(arguments[2]) : Duration.ofSeconds(60))
                .withFourLetterWords(Set.of("mntr"))
                .withForceSync(false)
                .withMaxClientCnxns(0)
                .withPolicy(ServicePolicy.defaults().withQuotasEnforced(true).withExtendedTypes(true));
        PinfoldServer server = PinfoldServer.start(config);
        server.awaitServing(Duration.ofMinutes(1));
        System.out.println("serving " + server.connectString());
        server.failure().join();
        Runtime.getRuntime().halt(3); // possibly out of memory: the test notices the end of the process
    }
}
