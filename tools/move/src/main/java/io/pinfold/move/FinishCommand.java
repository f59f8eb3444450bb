package io.pinfold.move;

import io.pinfold.evidence.Verdict;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.learner.Cutover;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.shell.Connector;
import io.pinfold.shell.DurationConverter;
import io.pinfold.shell.HelpOption;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold move finish}: servers take over from the ensemble that they follow. Confined to the thread that runs it. */
@Command(
        name = "finish",
        description =
                "Makes the Pinfold servers take over from the ZooKeeper ensemble that they follow. Clients stay connected.",
        sortOptions = false,
        footer = {
            "",
            "Run it on the machine of one Pinfold server, as that server's user; it finds the others through the server.N lines. Client requests are held until a majority of the ZooKeeper servers has"
                    + " stopped. If that takes too long, the takeover is cancelled and ZooKeeper handles the requests.",
            "",
            "The command first checks that all copies are identical, that no client is connected to"
                    + " ZooKeeper, and that the pinfold.follow file lists ZooKeeper's current servers. These must"
                    + " answer srvr on their clientPort without TLS. If they serve only authenticated clients, pass"
                    + " --auth-file or a jaas.conf. Keep --within well below the shortest session timeout.",
            "",
            "Repeat the command until it exits with code 0. A suspended run blocks other runs for a minute. Restart the ZooKeeper servers"
                    + " only if the output says that ZooKeeper still decides, which means that no takeover happened. Rare cases:",
            "- A Pinfold server and its disk are lost permanently. If another server has the file took-over in its"
                    + " dataDir, Pinfold has taken over, and the others join when they start. If none has it, ZooKeeper is still"
                    + " in charge: start its servers, and never start the lost server with its old data.",
            "- ZooKeeper was started while only a minority of the Pinfold servers has the file took-over. ZooKeeper is in"
                    + " charge. Stop those servers, empty their dataDir except myid, and restart them.",
            "- The servers log takeover-incomplete with the ID of a server that missed the takeover. Stop that"
                    + " server, empty its dataDir except myid, remove pinfold.follow and pinfold.followClients, and start"
                    + " it.",
            "- A server that begins with an empty dataDir does not know the sessions that began at ZooKeeper,"
                    + " and sends their clients to the others. Keep one server that took over until all clients have"
                    + " reconnected once.",
            "",
            "Exit code 1: the servers did not take over."
        })
final class FinishCommand implements Callable<Integer> {
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    @Parameters(paramLabel = "CONFIG", description = "The configuration file of this server, which has pinfold.follow.")
    private Path config = Path.of("");

    @Option(
            names = "--fence",
            paramLabel = "COMMAND",
            required = true,
            description = "A shell command that stops the ZooKeeper servers and keeps them from restarting.")
    private String fence = "";

    @Option(
            names = "--within",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "2s",
            description = "Maximum time for which client requests are held while ZooKeeper stops; default 2s.")
    private Duration patience = Duration.ZERO;

    @Option(names = "--without-quotas", description = "Take over even if the new servers do not enforce hard quotas.")
    private boolean isWithoutQuotas;

    @Mixin
    @SuppressWarnings("unused") // picocli reads it
    private final HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final Connector connector;

    /** @param connector connects to the ZooKeeper servers */
    FinishCommand(Connector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        ServerConfig configuration = ServerConfig.load(config);
        Path dataDir = configuration.dataDir();
        if (dataDir == null) {
            throw new IOException(config + " has no dataDir, so its server cannot take over");
        }
        if (TakeoverFile.exists(dataDir)) {
            return report(
                    Cutover.DONE
                            + "this server has already taken over; to migrate from ZooKeeper again, give it an empty dataDir",
                    awaitLeader(dataDir, ReadOnlyStorage.open(dataDir).isInUse()),
                    out);
        }
        try (SocketChannel server = begin(dataDir)) {
            BufferedReader answers = new BufferedReader(Channels.newReader(server, StandardCharsets.UTF_8));
            String answer = answers.readLine();
            if (answer != null && answer.startsWith(Cutover.OLD)) {
                boolean areQuotasKept =
                        isWithoutQuotas || configuration.policy().quotasEnforced();
                Verdict old = OldServerCheck.of(answer.substring(Cutover.OLD.length()), areQuotasKept, connector);
                if (!old.isGood()) {
                    throw new IOException("ZooKeeper still decides, because " + old.reason());
                }
                Cutover.say(Cutover.GO, server);
                answer = answers.readLine();
            }
            if (Cutover.HELD.equals(answer)) {
                out.println("waiting    client requests are held until the ZooKeeper servers have stopped");
                out.flush();
                try (StopScript stopping = new StopScript(fence)) {
                    CompletableFuture<Void> giveUp =
                            stopping.process().onExit().thenAccept(ended -> giveUpAfterFailure(ended, server));
                    answer = answers.readLine();
                    if (answer != null && answer.startsWith(Cutover.DONE)) {
                        stopping.keep();
                        int exitCode = report(answer, awaitLeader(dataDir, true), out);
                        giveUp.join(); // until the rest of them has stopped, too
                        return exitCode;
                    }
                    giveUp.cancel(false);
                }
            }
            boolean isDone = answer != null && answer.startsWith(Cutover.DONE);
            return report(answer, isDone && awaitLeader(dataDir, true), out);
        }
    }

    /**
     * {@return whether the new servers have elected a leader since the takeover} Then a majority of them knows of it. Before that, the old
     * servers could go on.
     */
    private static boolean awaitLeader(Path dataDir, boolean isRunning) throws IOException {
        long end = System.nanoTime() + (isRunning ? ELECTION_NANOS : 0);
        while (!hadLeader(dataDir)) {
            if (System.nanoTime() - end >= 0) {
                return false;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return true;
    }

    private static boolean hadLeader(Path dataDir) throws IOException {
        TakeoverFile file = TakeoverFile.read(dataDir);
        try {
            return file != null && ReadOnlyStorage.open(dataDir).lastZxid() > file.firstOwnZxid();
        } catch (NoSuchFileException e) {
            return false; // the server deletes old files
        }
    }

    /** The server does not give up if a majority has stopped nevertheless. */
    private void giveUpAfterFailure(Process ended, SocketChannel server) {
        if (ended.exitValue() != 0 && server.isOpen()) {
            spec.commandLine().getErr().println("The --fence command exited with code " + ended.exitValue() + ".");
            try {
                server.shutdownOutput();
            } catch (IOException e) {
                spec.commandLine().getErr().println("The server is gone: " + e.getMessage());
            }
        }
    }

    private SocketChannel begin(Path dataDir) throws IOException {
        try {
            return Cutover.begin(dataDir, patience.toMillis());
        } catch (IOException e) {
            throw new IOException(
                    "no server in " + dataDir + " can take over (" + e.getMessage()
                            + "); start it with pinfold.follow and pinfold.followClients=true, and run this command as its"
                            + " user",
                    e);
        }
    }

    private int report(@Nullable String answer, boolean hasLeader, PrintWriter out) {
        PrintWriter err = spec.commandLine().getErr();
        if (answer != null && answer.startsWith(Cutover.DONE)) {
            if (!hasLeader) {
                err.println(
                        "This server took over, but no majority of the new servers knows that yet. Start the Pinfold"
                                + " servers that are not running, and run this command again.");
                return 1;
            }
            out.println("finished   " + answer.substring(Cutover.DONE.length()));
            out.println("Remove pinfold.follow and pinfold.followClients from the configuration of each Pinfold server,"
                    + " and make sure that the ZooKeeper servers do not restart.");
            out.flush();
            return 0;
        }
        if (answer == null) {
            err.println(
                    "The connection to the server was lost, and it may have taken over. Start it if it is not running, and run this command"
                            + " again.");
        } else if (answer.startsWith(Cutover.UNKNOWN)) {
            err.println("Nothing was done: " + answer.substring(Cutover.UNKNOWN.length()));
        } else {
            err.println(
                    "ZooKeeper still decides: " + answer.substring(Math.min(answer.length(), Cutover.FAILED.length())));
        }
        return 1;
    }
}
