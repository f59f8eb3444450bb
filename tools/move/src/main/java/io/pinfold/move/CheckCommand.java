package io.pinfold.move;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import io.pinfold.evidence.Checklist;
import io.pinfold.server.learner.OldEnsemble;
import io.pinfold.server.migration.ZooKeeperCopy;
import io.pinfold.shell.Connector;
import io.pinfold.shell.DurationConverter;
import io.pinfold.shell.HelpOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pinfold move check}: compares a running ensemble with a copy of it. Confined to the thread that runs it. */
@Command(
        name = "check",
        description = "Follows a ZooKeeper ensemble, and checks that Pinfold's copy of the data stays identical.",
        sortOptions = false,
        footer = {
            "",
            "It joins as an observer without a vote, changes nothing, and reads one snapshot at the start and one at the"
                    + " end. It needs ZooKeeper 3.6 or newer, and access to the servers' quorum port, without TLS.",
            "",
            "It keeps two copies of the data in memory; for a larger heap, set PINFOLD_JAVA_OPTS=-Xmx8g. ZooKeeper"
                    + " must send digests (zookeeper.digest.enabled), and have server.N lines.",
            "If the servers authenticate to each other with SASL, use the jaas.conf and the keytab of one of them, with these"
                    + " options in PINFOLD_JAVA_OPTS. A Pinfold server that follows ZooKeeper needs only the first option:",
            "  -Djava.security.auth.login.config=FILE",
            "  -Dzookeeper.quorum.auth.enableSasl=true",
            "  -Dzookeeper.quorum.auth.kerberos.servicePrincipal=zkquorum/_HOST",
            "",
            "Exit code 1: the data differs, or nothing was compared."
        })
final class CheckCommand implements Callable<Integer> {
    private static final String CHANGES = "whether the data stay identical";
    private static final String ALL = "whether all data are identical";
    private static final int ELECTION_SECONDS = 60;
    /** Each attempt opens a session, which is a change. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            defaultValue = "10s",
            description = "How long to follow the changes; default 10s.")
    private Duration duration = Duration.ZERO;

    @Mixin
    @SuppressWarnings("unused") // picocli reads it
    private final HelpOption help = new HelpOption();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    private final Connector connector;

    CheckCommand(Connector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        OldEnsemble ensemble;
        try (PinfoldClient client = connector.connect("move", null, true)) {
            byte[] data = client.get("/zookeeper/config").data();
            ensemble = OldEnsemble.of(data == null ? "" : new String(data, StandardCharsets.UTF_8));
        }
        LiveCopy observer = LiveCopy.of(ensemble);
        try {
            ZooKeeperCopy start = observer.copy();
            out.printf(
                    Locale.ROOT,
                    "following  epoch %d, from zxid 0x%x, with %,d znodes and %,d sessions%n",
                    start.zxid() >>> 32,
                    start.zxid(),
                    start.znodes(),
                    start.sessions());
            out.flush();
            makeChange();
            long identical = 0;
            long end = System.nanoTime() + duration.toNanos();
            while (System.nanoTime() - end < 0 && observer.copy().firstDifferentZxid() == 0) {
                try {
                    observer.step();
                } catch (IOException e) {
                    spec.commandLine()
                            .getErr()
                            .println("Lost the connection to the leader, so a new snapshot is read: " + e.getMessage());
                    identical += observer.copy().identical();
                    observer.close();
                    observer = joinAgain(ensemble);
                }
            }
            String difference = compareAll(ensemble, observer);
            return report(observer.copy(), identical + observer.copy().identical(), difference, out);
        } finally {
            observer.close();
        }
    }

    /** The ensemble may have no other clients. A session is a change that leaves nothing behind, and comes with a digest. */
    private void makeChange() {
        connector.connect("move", null, false).close();
    }

    /** A client is served as soon as somebody leads again. */
    private LiveCopy joinAgain(OldEnsemble ensemble) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ELECTION_SECONDS);
        while (true) {
            try (PinfoldClient client = connector.connect("move", null, false)) {
                client.sync("/");
                return LiveCopy.of(ensemble);
            } catch (IOException | PinfoldException e) {
                if (System.nanoTime() - end > 0) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Compares with a second snapshot, when both copies have reached the same change. */
    private static String compareAll(OldEnsemble ensemble, LiveCopy first) throws IOException {
        FutureTask<LiveCopy> joining = new FutureTask<>(() -> LiveCopy.of(ensemble));
        new Thread(joining, "pinfold-move-snapshot").start();
        while (!joining.isDone()) {
            first.step(); // or the leader would give the first observer up while it sends a long snapshot
        }
        try (LiveCopy second = joining.get()) {
            while (first.copy().zxid() != second.copy().zxid()) {
                (first.copy().zxid() < second.copy().zxid() ? first : second).step();
            }
            return first.copy().difference(second.copy());
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw new IOException("there is no second snapshot: " + (cause == null ? e : cause).getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the comparison was interrupted", e);
        }
    }

    private static int report(ZooKeeperCopy copy, long identical, String difference, PrintWriter out) {
        Checklist checks = new Checklist(CHANGES, ALL);
        if (copy.firstDifferentZxid() != 0) {
            checks.bad(CHANGES, "the data differ");
            out.printf("different  since zxid 0x%x%n", copy.firstDifferentZxid());
        } else if (identical > 0) {
            checks.good(CHANGES);
            out.printf(Locale.ROOT, "identical  after each of %,d changes%n", identical);
        } else {
            checks.unknown(CHANGES, "nothing was compared");
            out.println("unknown    no change with a digest came; servers before 3.6 send none");
        }
        if (difference.isEmpty()) {
            checks.good(ALL);
        } else {
            checks.bad(ALL, difference);
        }
        // Two snapshots prove nothing about changes: the same program read both.
        out.printf(
                Locale.ROOT,
                "%s at zxid 0x%x, with access control lists and sessions%n",
                difference.isEmpty() ? "identical " : "different  " + difference,
                copy.zxid());
        out.flush();
        return checks.verdict().isGood() ? 0 : 1;
    }
}
