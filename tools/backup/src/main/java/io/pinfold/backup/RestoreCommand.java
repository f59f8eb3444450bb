package io.pinfold.backup;

import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Finding;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.shell.Connector;
import io.pinfold.shell.EnsembleStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold restore}: from a backup to a running ensemble. Confined to the thread that runs it. */
@Command(
        name = "restore",
        description = "Restores the znodes of a backup, or a subtree of them, into a running ensemble.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "After the loss of the whole ensemble, keep the applications away until you have restored the backup and raised"
                    + " their ID counters. Otherwise they issue IDs twice, run completed jobs again, and see only a part of"
                    + " their settings.",
            "",
            "If it is interrupted, run it again with the same login: it continues.",
            "",
            "Znodes keep their data, access control lists and kinds. Znodes that the backup does not have"
                    + " always stay. If another client changes a znode of the backup meanwhile, the restore stops and"
                    + " names it.",
            "While --replace changes a znode, only clients that both access control lists admit can use it."
                    + " If the restore is interrupted there, the list has the entry ip:0.0.0.0 until the next restore;"
                    + " without a login, only the super user can continue.",
            "A znode that is too large for one request is created first, and gets its value afterwards. In between, it is"
                    + " empty and has such a temporary list. If the path or the list is too long for that entry, only the"
                    + " restoring client can use the znode.",
            "So that no sequence number repeats, the restore creates and deletes znodes named"
                    + " pinfold-restore, which watches can see. A Pinfold server needs only one for each parent. On ZooKeeper, other clients get"
                    + " NOAUTH when they create children there while more than a few hundred are created.",
            "Without the admin permission on an existing parent, on ZooKeeper, or below a path that takes half a request, it needs one for each number, and prints how"
                    + " long that takes. After an interruption, the counter is too low until you run the restore again; after"
                    + " kill -9, the temporary access control list also stays until then.",
            "The advance check cannot try writes to a znode whose access control list is replaced, or the creation of its"
                    + " children, and does not count the space of the temporary list.",
            "A large tree needs up to 200 bytes for each znode in java.io.tmpdir, or in the heap if that directory is"
                    + " read-only or full.",
            "The restore refuses an ensemble whose clocks would make fencing tokens repeat."
        })
final class RestoreCommand implements Callable<Integer> {
    private final Connector connector;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--path", paramLabel = "PATH", description = "Only this znode and all below it.")
    private @Nullable String path;

    @Mixin
    private RestoreOptions options = new RestoreOptions();

    @Parameters(index = "0", paramLabel = "FILE", description = "A file that pinfold backup or the console wrote.")
    private Path file = Path.of("");

    RestoreCommand(Connector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        BackupHeader header;
        try (BackupReader reader = new BackupReader(file)) {
            header = reader.header();
        }
        String top = header.top();
        Selection selection = new Selection(path == null ? top : path);
        if (!new Selection(top).contains(selection.top())) {
            throw new IOException(file + " has only " + top + " and what is below it");
        }
        try (PinfoldClient client = connector.connectForLongRequests("restore")) {
            PrintWriter out = spec.commandLine().getOut();
            if (options.restore(file, selection, connector, client, out, new Checklist(RestoreOptions.PLACED))) {
                requireNewerTokens(header);
            }
        }
        return 0;
    }

    /** As the restore itself does with the first znode that it creates. */
    private void requireNewerTokens(BackupHeader header) throws IOException {
        Finding<Long> latest = EnsembleStatus.examine(connector).latestChange();
        String unknown = latest.either(zxid -> "", reason -> reason);
        if (!unknown.isEmpty()) {
            throw new IOException(
                    "whether new fencing tokens would be larger than the old ones is unknown: " + unknown);
        }
        long zxid = latest.either(known -> known, reason -> 0L);
        if (zxid < header.zxid()) {
            throw EnsembleProbe.givesOldTokens(zxid, header);
        }
    }
}
