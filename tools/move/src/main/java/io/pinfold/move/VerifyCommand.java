package io.pinfold.move;

import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.ServerConfig;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.migration.ZooKeeperDirectory;
import io.pinfold.server.migration.ZooKeeperState;
import io.pinfold.server.recovery.Recovery;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.shell.HelpOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold move verify}: proves that nothing was lost in a takeover. Confined to the thread that runs it. */
@Command(
        name = "verify",
        description = "Compares the files of ZooKeeper servers with the data that Pinfold took over from them.",
        sortOptions = false,
        footer = {
            "",
            "Every change that ZooKeeper committed is in the files of a majority of its servers. If the files of a majority contain no later changes, nothing was lost.",
            "",
            "Each DIR needs its myid file. Run the command soon, because it needs the Pinfold server's transaction log from the time"
                    + " of the takeover. If that log has been deleted, another server may still have it.",
            "",
            "Exit code 1: a directory has different data or later changes, no directory has all data, or the directories are not a majority."
        })
final class VerifyCommand implements Callable<Integer> {
    private static final String ALL = "whether Pinfold has all data";
    private static final String MAJORITY = "whether a majority was compared";

    @Parameters(
            index = "0",
            paramLabel = "CONFIG",
            description = "The configuration file of a Pinfold server that took over.")
    private Path config = Path.of("");

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "DIR",
            description = "The dataDir of a ZooKeeper server that has stopped, or a copy.")
    private List<Path> dirs = new ArrayList<>();

    @Option(
            names = "--log-dir",
            paramLabel = "DIR",
            description = "Its dataLogDir, if it has one; with several servers, one for each, in the same order.")
    private List<Path> logDirs = new ArrayList<>();

    @Mixin
    @SuppressWarnings("unused") // picocli reads it
    private final HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        if (!logDirs.isEmpty() && logDirs.size() != dirs.size()) {
            throw new ParameterException(spec.commandLine(), "specify one --log-dir for each DIR, in the same order");
        }
        Path dataDir = ServerConfig.load(config).dataDir();
        TakeoverFile takeover = dataDir == null ? null : TakeoverFile.read(dataDir);
        if (dataDir == null || takeover == null) {
            throw new IOException("the server of " + config + " has not taken over from ZooKeeper");
        }
        Checklist checks = new Checklist(ALL, MAJORITY);
        boolean isComplete = false;
        Set<String> voters = Set.of();
        Set<String> servers = new HashSet<>();
        for (int i = 0; i < dirs.size(); i++) {
            Path dir = dirs.get(i);
            ZooKeeperDirectory files = ZooKeeperDirectory.at(dir, logDirs.isEmpty() ? dir : logDirs.get(i));
            servers.add(files.server());
            ZooKeeperState state = files.readUntil(takeover.zxid(), read -> {});
            state.completeness().reasons().forEach(reason -> checks.unknown(MAJORITY, reason));
            String difference = difference(state, ReadOnlyStorage.open(dataDir), checks);
            boolean isBehind = state.zxid() < takeover.zxid();
            isComplete |= difference.isEmpty() && !isBehind;
            Set<String> named = ServerDirectories.voters(state);
            voters = named.size() < voters.size() ? voters : named;
            print(dir, state, difference, isBehind);
        }
        if (!isComplete) {
            checks.bad(ALL, "none of the directories has all data");
        }
        ServerDirectories.checkMajority(servers, voters, checks, MAJORITY);
        Verdict verdict = checks.verdict();
        if (!verdict.isGood()) {
            spec.commandLine().getErr().println("It is not proven that nothing was lost: " + verdict.reason());
        }
        return verdict.isGood() ? 0 : 1;
    }

    /** {@return how the data of a server differ from what Pinfold had after the same change, or why that is unknown; empty if they do not} */
    private static String difference(ZooKeeperState state, ReadOnlyStorage ours, Checklist checks) throws IOException {
        if (state.laterChanges() > 0) {
            String later = String.format("has later changes of clients (%,d)", state.laterChanges());
            checks.bad(ALL, "a server " + later);
            return "different  %s " + later;
        }
        return Recovery.treeAt(ours, state.zxid())
                .either(
                        tree -> {
                            String difference = state.difference(tree);
                            if (difference.isEmpty()) {
                                checks.good(ALL);
                                return "";
                            }
                            checks.bad(ALL, difference);
                            return "different  %s has other data: " + difference;
                        },
                        reason -> {
                            checks.unknown(ALL, reason);
                            return "unknown    %s cannot be compared: " + reason;
                        });
    }

    private void print(Path dir, ZooKeeperState state, String difference, boolean isBehind) {
        PrintWriter out = spec.commandLine().getOut();
        String zxid = "0x" + Long.toHexString(state.zxid());
        if (!difference.isEmpty()) {
            out.println(difference.replace("%s", dir.toString()) + " after " + zxid);
        } else if (isBehind) {
            out.println("behind     " + dir + " ends earlier, with " + zxid);
        } else {
            out.println("identical  " + dir + " ends with " + zxid);
        }
        out.flush();
    }
}
