package io.pinfold.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A server that is compared. Each is configured as its manual says, and listens on the loopback interface only. Immutable. */
enum Product {
    /** This project's server, started as users start it. */
    PINFOLD("Pinfold", "") {
        @Override
        List<String> command(Path directory, Ports ports, int member) throws IOException {
            return List.of(Checkout.root().resolve("pinfold").toString(), "server", zooCfg(directory, ports, member));
        }
    },
    /** The same with {@code pinfold.nativeCrypto}, which matters only with TLS. */
    PINFOLD_NATIVE("Pinfold with nativeCrypto", "") {
        @Override
        List<String> command(Path directory, Ports ports, int member) throws IOException {
            return PINFOLD.command(directory, ports, member);
        }
    },
    /** The release on the class path, with the heap that its own script gives it. */
    ZOOKEEPER("ZooKeeper", "1000m") {
        @Override
        List<String> command(Path directory, Ports ports, int member) throws IOException {
            return List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    System.getProperty("java.class.path"),
                    "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                    zooCfg(directory, ports, member));
        }
    },
    /** The program on the path. */
    ETCD("etcd", "") {
        @Override
        List<String> command(Path directory, Ports ports, int member) {
            String clients = "http://127.0.0.1:" + ports.clients().get(member);
            String peers = "http://127.0.0.1:" + ports.peers().get(member);
            String all = IntStream.range(0, ports.clients().size())
                    .mapToObj(
                            i -> "m" + i + "=http://127.0.0.1:" + ports.peers().get(i))
                    .collect(Collectors.joining(","));
            return List.of(
                    "etcd",
                    "--name=m" + member,
                    "--data-dir=" + directory.resolve("data"),
                    "--listen-client-urls=" + clients,
                    "--advertise-client-urls=" + clients,
                    "--listen-peer-urls=" + peers,
                    "--initial-advertise-peer-urls=" + peers,
                    "--initial-cluster=" + all,
                    "--log-level=error");
        }
    },
    /** The program on the path, which writes each change to its disk, as the others do. */
    REDIS("Redis", "") {
        @Override
        List<String> command(Path directory, Ports ports, int member) {
            return List.of(
                    "redis-server",
                    "--bind",
                    "127.0.0.1",
                    "--port",
                    ports.clients().get(member).toString(),
                    "--dir",
                    directory.toString(),
                    "--appendonly",
                    "yes",
                    "--appendfsync",
                    "always");
        }
    };

    final String title;
    /** The limit of its heap, in Java's notation; empty for the default. */
    final String heap;

    Product(String title, String heap) {
        this.title = title;
        this.heap = heap;
    }

    /** {@return what starts a member in the foreground} */
    abstract List<String> command(Path directory, Ports ports, int member) throws IOException;

    /** The ports of all members. */
    record Ports(List<Integer> clients, List<Integer> peers, List<Integer> elections, List<Integer> secure) {}

    private static String zooCfg(Path directory, Ports ports, int member) throws IOException {
        Path data = Files.createDirectories(directory.resolve("data"));
        Files.writeString(data.resolve("myid"), (member + 1) + "\n");
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=500",
                "initLimit=40",
                "syncLimit=20",
                "maxSessionTimeout=3600000",
                "dataDir=" + data,
                "clientPort=" + ports.clients().get(member),
                "clientPortAddress=127.0.0.1",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "4lw.commands.whitelist=srvr"));
        if (ports.clients().size() > 1) {
            for (int i = 0; i < ports.clients().size(); i++) {
                lines.add("server." + (i + 1) + "=127.0.0.1:" + ports.peers().get(i) + ":"
                        + ports.elections().get(i));
            }
        }
        return Files.write(directory.resolve("zoo.cfg"), lines).toString();
    }
}
