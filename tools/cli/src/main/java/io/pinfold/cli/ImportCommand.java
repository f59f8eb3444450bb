package io.pinfold.cli;

import io.pinfold.evidence.Verdict;
import io.pinfold.move.ServerDirectories;
import io.pinfold.server.ConfigException;
import io.pinfold.server.MemberAddress;
import io.pinfold.server.config.HeapBudget;
import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.migration.ZooKeeperDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold import}: from a data directory of Apache ZooKeeper to ours. Confined to the thread that runs it. */
@Command(
        name = "import",
        description = "Converts the data directory of a stopped Apache ZooKeeper server to Pinfold.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "Znodes keep their data, access control lists, versions, zxids and times. Clients open new sessions; ephemeral"
                    + " znodes of old sessions are deleted when these time out. The command only reads ZooKeeper's files, and"
                    + " verifies their checksums.",
            "",
            "Only the user who runs the command can read the new files. After an interrupted import, delete"
                    + " the new directories and start again.",
            "- If a log is truncated, copy the file again. After a power failure, start ZooKeeper, change"
                    + " something, and stop it.",
            "- If a log lacks changes, copy the missing files, or use another server's data.",
            "- If snapshots are compressed with snappy, restart ZooKeeper without compression first.",
            "- In a container, the command cannot see whether ZooKeeper still runs: stop it first.",
            "- A wrong digest is only a warning, because ZooKeeper itself stores wrong ones in some cases."
                    + " Check that no log file is missing.",
            "",
            "Exit code 1: nothing was imported, because changes are missing or something is damaged; or it is not known whether"
                    + " another server of the ensemble has later changes."
        })
final class ImportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "ZOOKEEPER_DIR", description = "ZooKeeper's dataDir.")
    private Path from = Path.of("");

    @Option(names = "--log-dir", paramLabel = "DIR", description = "ZooKeeper's dataLogDir, if it has one.")
    private @Nullable Path logDir;

    @Option(names = "--accept-loss", description = "Import what is there, even if the log is missing or lacks changes.")
    private boolean isLossAccepted;

    @Option(
            names = "--others",
            paramLabel = "DIR",
            split = ",",
            description =
                    "Data directories of other servers of the ensemble, or copies, to see whether one has later changes;"
                            + " if a server has a dataLogDir, pass that instead. Each needs its server's myid file.")
    private List<Path> others = List.of();

    @Option(
            names = "--data",
            paramLabel = "DIR",
            required = true,
            description = "New data directory; with --members, one for each member: DIR/member-1, DIR/member-2, ...")
    private Path data = Path.of("");

    @Option(
            names = "--members",
            paramLabel = "CONFIG",
            description = "A zoo.cfg whose server.N lines name the members of the new ensemble.")
    private @Nullable Path members;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        Path logs = logDir == null ? from : logDir;
        for (Path dir : List.of(from, logs)) {
            if (!Files.isDirectory(dir)) {
                throw new IOException("there is no directory " + dir);
            }
        }
        List<MemberAddress> addresses = members == null ? List.of() : addresses(members);
        Verdict latest = isLossAccepted ? null : ServerDirectories.compare(from, logs, others);
        if (latest != null && latest.result() == Verdict.Result.BAD) {
            throw new IOException("nothing was imported: " + latest.reason());
        }
        ByteMeter meter =
                new ByteMeter(out, ZooKeeperDirectory.at(from, logs).bytes(), Boolean.getBoolean("pinfold.terminal"));
        DirectoryConverter.Result result =
                DirectoryConverter.importInto(from, logs, clusterMembers(addresses), data, isLossAccepted, meter);
        long heapBytes =
                HeapBudget.heapFor(result.dataBytes() / 4 * 5); // the data then fills 80 % of the default limit
        out.println(String.format(
                Locale.ROOT,
                "%,d znodes and %,d sessions as of zxid 0x%x, %,d digests checked, in %.1f s",
                result.znodes(),
                result.sessions(),
                result.zxid(),
                result.digests(),
                meter.end()));
        out.println("each server needs a heap of at least " + (((heapBytes - 1) >> 20) + 1) + " MB for this data");
        result.warnings().forEach(warning -> spec.commandLine().getErr().println("warning: " + warning));
        if (addresses.isEmpty()) {
            out.println("next: ./pinfold server --data " + data);
        } else {
            addresses.forEach(member -> out.println("next: take " + data.resolve("member-" + member.id()) + " to "
                    + member.host() + " as its dataDir"));
        }
        if (latest != null && !latest.isGood()) {
            out.flush(); // before the other stream
            spec.commandLine()
                    .getErr()
                    .println("another ZooKeeper server may have later changes; compare them with --others: "
                            + latest.reason());
            return 1;
        }
        return 0;
    }

    private static List<MemberAddress> addresses(Path config) {
        List<MemberAddress> addresses = MemberAddress.readAll(config);
        if (addresses.size() < 2) {
            throw new ConfigException(config + " does not list several members in server.N lines");
        }
        return addresses;
    }

    static List<ClusterMember> clusterMembers(List<MemberAddress> addresses) {
        return addresses.stream()
                .map(at -> new ClusterMember(
                        at.id(), 0, at.observer(), at.host(), at.peerPort(), at.electionPort(), at.clients()))
                .toList();
    }
}
