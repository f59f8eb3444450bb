package io.pinfold.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.pinfold.ClientClosedException;
import io.pinfold.LeaseLostException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.client.UserCode;
import io.pinfold.client.net.NettyEnvironment;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
import io.pinfold.server.PinfoldServer;
import io.pinfold.server.ServerConfig;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the I/O thread that all clients share, in a JVM of its own: a task finds no memory, and neither does Netty when it
 * logs that. The build also runs this test on Netty 4.1.
 */
@Tag("slow")
class DeadLoopTest {
    @SuppressWarnings("StaticAssignmentOfThrowable") // the loggers recognize it by its identity
    private static final Error UNLOGGABLE = new OutOfMemoryError("planted");

    @Test
    void clientsStopOnlyWithTheirLoopAndNewOnesWork(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        try (PinfoldServer server =
                PinfoldServer.start(ServerConfig.standalone().withClientPort(0))) {
            Process application = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Application.class.getName(),
                            server.connectString())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                boolean hasSucceeded = application.waitFor(3, TimeUnit.MINUTES) && application.exitValue() == 0;

                assertTrue(hasSucceeded, Files.readString(log));
                assertThat(log).content().contains("netty-common-" + System.getProperty("pinfold.netty"));
            } finally {
                application.destroyForcibly();
            }
        }
    }

    static final class Application {
        private Application() {}

        public static void main(String[] args) throws Exception {
            System.out.println(InternalLogger.class.getProtectionDomain().getCodeSource());
            InternalLoggerFactory.setDefaultFactory(new FailingLoggers());
            NettyEnvironment loop = new NettyEnvironment(null);
            PinfoldClient client = PinfoldClient.connect(args[0]);
            DistributedLock lock = DistributedLock.at(client, "/lock");
            CompletableFuture<Void> working = new CompletableFuture<>();
            CompletableFuture<?> holder = UserCode.callOn(
                    client.runtime().workerExecutor(),
                    () -> lock.callWithLock(lease -> {
                        working.complete(null);
                        return new CompletableFuture<String>().get();
                    }));
            working.get();
            CompletableFuture<Lease> waiter = lock.acquireAsync();

            loop.execute(() -> {
                throw new OutOfMemoryError("logged");
            });
            assertThat(client.exists("/")).isPresent();
            assertThat(holder).isNotDone();

            CompletableFuture<Void> retry = new CompletableFuture<>();
            loop.execute(() -> {
                client.runtime().schedule(Duration.ofMillis(500), () -> retry.complete(null));
                throw UNLOGGABLE;
            });
            assertThatThrownBy(() -> holder.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(LeaseLostException.class);
            assertThatThrownBy(waiter::join).hasCauseInstanceOf(ClientClosedException.class);
            assertThatThrownBy(() -> client.exists("/"))
                    .isInstanceOf(ClientClosedException.class)
                    .hasMessageContaining("I/O thread")
                    .hasCauseInstanceOf(VirtualMachineError.class);
            assertThat(retry).as("the pause of a recipe").succeedsWithin(Duration.ofMinutes(1));

            try (PinfoldClient late = PinfoldClient.builder(args[0]).build(loop);
                    PinfoldClient fresh = PinfoldClient.connect(args[0])) {
                assertThatThrownBy(() -> late.exists("/")).isInstanceOf(ClientClosedException.class);
                client.close();
                assertThat(fresh.exists("/")).isPresent();
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().startsWith("pinfold-client-io")));
        }
    }

    private static final class FailingLoggers extends InternalLoggerFactory {
        @Override
        protected InternalLogger newInstance(String name) {
            return (InternalLogger) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {InternalLogger.class}, (self, method, arguments) -> {
                        if (arguments != null && Arrays.asList(arguments).contains(UNLOGGABLE)) {
                            throw UNLOGGABLE;
                        }
                        return method.getName().equals("isWarnEnabled"); // ignored for the methods that log
                    });
        }
    }
}
