package io.pinfold.cli;

import io.pinfold.evidence.Verdict;
import io.pinfold.server.migration.DirectoryConverter;
import io.pinfold.server.storage.LostLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold export}: from our data directory to one of Apache ZooKeeper. Confined to the thread that runs it. */
@Command(
        name = "export",
        description = "Converts the data directory of a stopped Pinfold server to Apache ZooKeeper.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "For an ensemble, use the directory of the most recent leader, and give each ZooKeeper member a copy."
                    + " ZooKeeper 3.5 and later can load it.",
            "",
            "The export can contain last-moment writes that were never acknowledged. Only the user who runs"
                    + " the command can read it: give it to ZooKeeper's user with chown -R. If an export is interrupted,"
                    + " delete it and start again.",
            "",
            "If the whole log is lost, the error names an accept-loss file. Create it in DATA_DIR to export the newest"
                    + " intact snapshot alone. The command then says what is lost, deletes that file and exits with code 0.",
            "",
            "Exit code 1: nothing was exported, or it is not known whether another member has later changes."
        })
final class ExportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "DATA_DIR", description = "Pinfold's data directory.")
    private Path data = Path.of("");

    @Option(
            names = "--to",
            paramLabel = "DIR",
            required = true,
            description = "New directory, to be used as ZooKeeper's dataDir.")
    private Path to = Path.of("");

    @Option(
            names = "--others",
            paramLabel = "DIR",
            split = ",",
            description = "Data directories of other members, or copies, to see whether one has later changes.")
    private List<Path> others = List.of();

    @Override
    public Integer call() throws IOException {
        if (!Files.isDirectory(data)) {
            throw new IOException("there is no directory " + data);
        }
        boolean isLogLost = LostLog.accepted(data).isPresent();
        if (isLogLost && !others.isEmpty()) {
            throw new IOException("nothing was exported: " + data + " has no log, so --others cannot compare it;"
                    + " export a member that still has its log, or leave out --others");
        }
        Verdict latest = isLogLost ? null : MemberDirectories.compare(data, others);
        if (latest != null && latest.result() == Verdict.Result.BAD) {
            throw new IOException("nothing was exported: " + latest.reason());
        }
        PrintWriter out = spec.commandLine().getOut();
        long begun = System.nanoTime();
        List<ByteMeter> meters = new ArrayList<>();
        DirectoryConverter.Result result = DirectoryConverter.exportFrom(data, to, bytes -> {
            meters.add(new ByteMeter(out, bytes, Boolean.getBoolean("pinfold.terminal")));
            return meters.get(0);
        });
        meters.forEach(ByteMeter::end);
        out.println(String.format(
                Locale.ROOT,
                "%,d znodes and %,d sessions as of zxid 0x%x are in %s, in %.1f s",
                result.znodes(),
                result.sessions(),
                result.zxid(),
                to,
                (System.nanoTime() - begun) / 1e9));
        result.warnings().forEach(warning -> spec.commandLine().getErr().println("warning: " + warning));
        if (latest == null) {
            out.println("next: ./pinfold import " + to + " --data NEW_DIR; for an ensemble, add --members CONFIG,"
                    + " and replace the data directories of all members");
            return 0;
        }
        out.println("next: start ZooKeeper with dataDir=" + to.toAbsolutePath()
                + "; each member of an ensemble needs its own copy, with its server ID in the file myid");
        if (!latest.isGood()) {
            out.flush(); // before the other stream
            spec.commandLine().getErr().println(to + " may lack the latest changes: " + latest.reason());
        }
        return latest.isGood() ? 0 : 1;
    }
}
