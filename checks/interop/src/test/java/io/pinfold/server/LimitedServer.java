package io.pinfold.server;

import io.pinfold.server.storage.Disk;
import io.pinfold.server.storage.FileDisk;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The main class of a server with low limits, whose disk is nearly full while a certain file exists. Stateless. */
public final class LimitedServer {
    private LimitedServer() {}

    /** Serves until the process ends. The arguments are the data directory, the file that fills the disk, and the admin port. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Disk real = new FileDisk(Path.of(args[0]));
        Disk disk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    try {
                        return method.getName().equals("hasCapacity")
                                ? !Files.exists(Path.of(args[1]))
                                : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        ServerConfig config = ServerConfig.standalone()
                .withClientPort(0)
                .withDataDir(Path.of(args[0]))
                .withDataLimit(2 << 20)
                .withForceSync(false)
                .withAdminAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[2])))
                .withPolicy(ServicePolicy.defaults().withQuotasEnforced(true))
                .withMaxClientCnxns(200)
                .withMaxConnections(300)
                .withConnectionMemory(80 << 20)
                .withMaxSessionTimeout(Duration.ofHours(1));
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        out.println("serves on 127.0.0.1:" + PinfoldServer.start(config, disk).clientPort());
        Thread.currentThread().join();
    }
}
