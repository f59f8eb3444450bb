package io.pinfold.move;

import io.pinfold.move.observers.ObserverConfig;
import io.pinfold.move.observers.ObserverMaster;
import io.pinfold.server.ServerConfig;
import io.pinfold.shell.HelpOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold move back}: ZooKeeper servers follow a Pinfold server. Confined to the thread that runs it. */
@Command(
        name = "back",
        description =
                "Lets ZooKeeper servers follow a running Pinfold server as observers, so that they can take over from it.",
        sortOptions = false,
        footer = {
            "",
            "Run it on the Pinfold server's machine, as the server's user. It only reads the server's files, and runs until Ctrl-C. The ZooKeeper"
                    + " servers get all data without authentication; connections are accepted only from their addresses.",
            "",
            "It needs a heap of twice the size of the data, space for a copy in the temporary directory,"
                    + " and the server's clientPort without TLS. If the file of --observers names a"
                    + " dynamicConfigFile, change the server.N lines in a copy of that file, with the same path"
                    + " on all machines. The user must be allowed to run the --stop command.",
            "The observers serve reads on their own machines, and refuse writes. If the Pinfold server fails, they"
                    + " continue when it runs again. To migrate to Pinfold again later, start its servers with an empty"
                    + " dataDir.",
            "",
            "Exit code 1: the ZooKeeper servers do not have all data."
        })
final class BackCommand implements Callable<Integer> {
    private static final long POLL_MILLIS = 100;
    private static final long WAIT_SECONDS = 60;
    /** How much of the heap changes may take that an observer has yet to get. */
    private static final int HEAP_SHARE = 8;

    @Parameters(paramLabel = "CONFIG", description = "The configuration file of the Pinfold server.")
    private Path config = Path.of("");

    @Option(
            names = "--observers",
            paramLabel = "FILE",
            required = true,
            description = "The configuration file with which the ZooKeeper servers run as observers.")
    private Path observers = Path.of("");

    @Option(
            names = "--stop",
            paramLabel = "COMMAND",
            description = {
                "A shell command that stops all Pinfold servers one second apart, this one last. It is run as soon as the ZooKeeper servers have all data.",
                "The remaining changes are then sent, and this command exits."
            })
    private @Nullable String stop;

    @Mixin
    @SuppressWarnings("unused") // picocli reads it
    private final HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Nobody counts it down, so waiting for it is a pause that can be interrupted. */
    private final CountDownLatch never = new CountDownLatch(1);

    @Override
    public Integer call() throws IOException, InterruptedException {
        ServerConfig server = ServerConfig.load(config);
        Path dataDir = server.dataDir();
        if (dataDir == null || server.clientPort() <= 0) {
            throw new IOException(config + " needs a dataDir and a clientPort");
        }
        InetAddress host = server.clientAddress();
        InetSocketAddress address = new InetSocketAddress(
                host.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : host, server.clientPort());
        ObserverConfig zooKeeper = ObserverConfig.load(observers);
        try (ObserverMaster master = new ObserverMaster(
                zooKeeper, dataDir, address, Runtime.getRuntime().maxMemory() / HEAP_SHARE, this::print)) {
            print(
                    "serving",
                    "ZooKeeper servers on port " + zooKeeper.learnerAddress().getPort() + ", since " + zxid(master));
            long known = Long.MAX_VALUE;
            String mode = "";
            while (stop == null || mode.isEmpty() || !master.isEverywhere(known)) {
                known = master.zxid();
                mode = master.readCommitted();
                if (stop != null && mode.equals("observer")) {
                    throw new IOException(
                            "the server at " + address
                                    + " is an observer, which may lack the last changes; run this command on the machine of a voting member");
                }
                pause();
            }
            return finish(master, stop, OtherMembers.of(dataDir), address);
        }
    }

    private int finish(ObserverMaster master, String command, OtherMembers others, InetSocketAddress server)
            throws IOException, InterruptedException {
        boolean hasAll = !others.mayDecide();
        if (!OtherMembers.opensSession(server)) {
            throw new IOException("nothing was stopped, because the server at " + server
                    + " does not accept sessions; run this command again when it serves clients");
        }
        print("stopping", "all ZooKeeper servers follow, so the Pinfold servers stop now");
        try (StopScript stopping = new StopScript(command)) {
            while (stopping.process().isAlive()) {
                master.readCommitted();
                hasAll = others.leaveAllTo(server, hasAll);
                pause();
            }
            int exitValue = stopping.process().exitValue();
            if (exitValue != 0) {
                throw new IOException("the --stop command exited with code " + exitValue
                        + "; Pinfold is still in charge, so restart the servers that it stopped");
            }
        }
        if (!hasAll) {
            throw new IOException("another Pinfold server may have more changes. Start the Pinfold servers again,"
                    + " and make sure that the --stop command stops them one second apart, this one last");
        }
        Instant end = Instant.now().plusSeconds(WAIT_SECONDS);
        while (!master.readRest()) {
            pause(end, "the Pinfold server is still running");
        }
        while (!master.isStoredEverywhere(master.zxid())) {
            pause(end, "a ZooKeeper server did not store the last changes");
        }
        print("finished", "all ZooKeeper servers have the last change, " + zxid(master));
        return 0;
    }

    private void pause(Instant end, String reason) throws IOException, InterruptedException {
        if (Instant.now().isAfter(end)) {
            throw new IOException(
                    reason + " after " + WAIT_SECONDS + " seconds; Pinfold is still in charge, so restart its servers");
        }
        pause();
    }

    private void pause() throws InterruptedException {
        never.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static String zxid(ObserverMaster master) {
        return "0x" + Long.toHexString(master.zxid());
    }

    private void print(String title, String text) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf("%-10s %s%n", title, text);
        out.flush();
    }
}
