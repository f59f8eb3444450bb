package io.pinfold.backup;

import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Checklist;
import io.pinfold.server.storage.ReadOnlyStorage;
import io.pinfold.shell.Connector;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold undo}: from the log of a server back into its ensemble. Confined to the thread that runs it. */
@Command(
        name = "undo",
        description = "Restores a deleted znode, together with everything that was deleted below it.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "It reads the log of a member. If it is interrupted, run it again: it continues.",
            "",
            "It restores what the same session deleted below PATH without doing anything else or pausing"
                    + " for a minute. If more was deleted before, it prints the value of --at that restores that too."
                    + " Existing znodes and sequence numbers are treated as by pinfold restore."
        })
final class UndoCommand implements Callable<Integer> {
    private final Connector connector;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private DataDirectoryOption data = new DataDirectoryOption();

    @Option(
            names = "--at",
            paramLabel = "TIME|ZXID",
            converter = PointInTime.Converter.class,
            description = "Instead of the last deletion, return to the state at this time, or before this transaction.")
    private @Nullable PointInTime point;

    @Mixin
    private RestoreOptions options = new RestoreOptions();

    @Parameters(index = "0", paramLabel = "PATH", description = "The znode that was deleted.")
    private String path = "/";

    UndoCommand(Connector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Selection selection = new Selection(path);
        PrintWriter out = spec.commandLine().getOut();
        Checklist checks = new Checklist(WitnessSession.CHECK, RestoreOptions.PLACED);
        try (Scratch scratch = new Scratch();
                WitnessSession witness = new WitnessSession(connector)) {
            Path file = scratch.directory().resolve("undo.backup");
            file.toFile().deleteOnExit(); // also after Ctrl-C
            PinfoldClient client = witness.client();
            PointInTime wanted = point;
            String found = data.readLatest(
                    connector,
                    witness,
                    false,
                    checks,
                    storage -> wanted == null
                            ? extract(storage, selection, file)
                            : extract(wanted, storage, selection, file));
            if (found.isEmpty()) {
                throw new IOException("the time or zxid of --at is in the future");
            }
            out.println(found);
            options.restore(file, selection, connector, client, out, checks);
        }
        return 0;
    }

    /** {@return what it found, as a sentence; empty if the log may end before something that belongs to it} */
    private String extract(PointInTime wanted, ReadOnlyStorage storage, Selection selection, Path file)
            throws IOException {
        OptionalLong zxid = wanted.lastZxid(storage);
        if (zxid.isEmpty()) {
            return "";
        }
        PastState.write(storage, selection, zxid.getAsLong(), null, file);
        return path + " as it was after transaction 0x" + Long.toHexString(zxid.getAsLong());
    }

    /** {@return what it found, as a sentence} */
    private String extract(ReadOnlyStorage storage, Selection selection, Path file) throws IOException {
        Deletion deletion = DeletionFinder.find(storage, selection);
        if (deletion == null) {
            throw new IOException("the log in " + data.location() + " has no deletion of " + path
                    + "; pinfold history shows what it has, and --at returns to another time");
        }
        if (!deletion.isWhole()) {
            throw new IOException(String.format(
                    "nothing was changed, because the log in %s may not go back to the beginning of this deletion; use a"
                            + " member whose log does, or a backup. --at 0x%x restores what this log contains",
                    data.location(), deletion.firstZxid()));
        }
        PastState.write(storage, selection, deletion.lastZxid(), deletion, file);
        String others = deletion.others() == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%nBefore that, %,d other znodes below it were deleted, and stay deleted; --at 0x%x returns to the"
                                + " state before that",
                        deletion.others(),
                        deletion.firstOfAll());
        return String.format(
                "Session 0x%x deleted %s at %s, in the transactions 0x%x to 0x%x%s",
                deletion.sessionId(),
                path,
                Instant.ofEpochMilli(deletion.timeMillis()),
                deletion.firstZxid(),
                deletion.lastZxid(),
                others);
    }
}
