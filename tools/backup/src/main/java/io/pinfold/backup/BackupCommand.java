package io.pinfold.backup;

import io.pinfold.evidence.Checklist;
import io.pinfold.evidence.Verdict;
import io.pinfold.server.admin.BackupHeader;
import io.pinfold.shell.Connector;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold backup}: from the files of a running server to a file. Confined to the thread that runs it. */
@Command(
        name = "backup",
        description = "Writes a point-in-time copy of all znodes, or of a subtree, to a file.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "Ephemeral znodes and /zookeeper are left out. Restore a backup with: pinfold restore",
            "",
            "The server keeps running. The backup can contain very recent writes that were never"
                    + " acknowledged. The file gets its name when it is complete and has been read again.",
            "To see whether the member's files are up to date, the command opens a session in the ensemble of"
                    + " --connect, and waits until the files have it. If that ensemble cannot be asked, the file is"
                    + " complete as of the printed transaction, but may lack later changes.",
            "The directory of the backup can need twice the backup's size, because the command uses a temporary file"
                    + " there if the changes since the last snapshot exceed about half of its heap. A larger heap, such as"
                    + " PINFOLD_JAVA_OPTS=-Xmx1g, makes such a backup faster.",
            "With --server, the command copies the snapshots and the log to java.io.tmpdir, about four times"
                    + " the size of the data, and deletes them at the end. Without TLS, the member serves only its own"
                    + " machine: use ssh -L 8080:127.0.0.1:8080 HOST, and --server http://localhost:8080.",
            "",
            "Exit code 1: there is no new file, or it is not known whether it has the latest changes."
        })
final class BackupCommand implements Callable<Integer> {
    private final Connector connector;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private DataDirectoryOption data = new DataDirectoryOption();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            defaultValue = "/",
            description = "Only this znode and all below it.")
    private String path = "/";

    @Option(names = "--verify", description = "Write nothing, and check that FILE is a complete backup.")
    private boolean isVerified;

    @Parameters(index = "0", paramLabel = "FILE", description = "The new file.")
    private Path file = Path.of("");

    BackupCommand(Connector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() throws IOException {
        if (isVerified) {
            verify();
            return 0;
        }
        if (Files.exists(file)) {
            throw new IOException(file + " exists already; choose another name, or delete it");
        }
        Selection selection = new Selection(path);
        Checklist checks = new Checklist(WitnessSession.CHECK);
        PastState.Result result;
        try (WitnessSession witness = new WitnessSession(connector)) {
            result = data.readLatest(
                    connector,
                    witness,
                    true,
                    checks,
                    storage -> PastState.write(storage, selection, storage.lastZxid(), null, file));
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(String.format(
                Locale.ROOT, "%,d znodes of %s as of zxid 0x%x are in %s", result.znodes(), path, result.zxid(), file));
        out.println("last change: " + Instant.ofEpochMilli(result.lastMillis()));
        if (result.ephemerals() > 0) {
            out.println(String.format(Locale.ROOT, "left out: %,d ephemeral znodes", result.ephemerals()));
        }
        out.flush(); // before the other stream
        Verdict verdict = checks.verdict();
        if (!verdict.isGood()) {
            spec.commandLine().getErr().println(file + " may lack the latest changes: " + verdict.reason());
        }
        return verdict.isGood() ? 0 : 1;
    }

    /** Fails at the first byte that is wrong. */
    private void verify() throws IOException {
        long znodes = BackupReader.verify(file);
        try (BackupReader reader = new BackupReader(file)) {
            BackupHeader header = reader.header();
            spec.commandLine()
                    .getOut()
                    .println(String.format(
                            Locale.ROOT,
                            "%s is complete: %,d znodes of %s as of zxid 0x%x, written at %s",
                            file,
                            znodes,
                            header.top(),
                            header.zxid(),
                            Instant.ofEpochMilli(header.timeMillis())));
        }
    }
}
