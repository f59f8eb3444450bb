package io.pinfold.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.Acl;
import io.pinfold.ErrorCode;
import io.pinfold.ZnodePath;
import io.pinfold.client.AsyncClient;
import io.pinfold.client.Node;
import io.pinfold.client.RecipeClient;
import io.pinfold.client.Subscription;
import io.pinfold.framework.BackgroundWork;
import io.pinfold.framework.Failures;
import io.pinfold.framework.OwnedNode;
import io.pinfold.framework.SerialExecutor;
import io.pinfold.internal.Futures;
import io.pinfold.internal.SyncedRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reports refused values to other clients: one ephemeral znode for each, with the reason and the last valid data. It
 * has a line of text for each field, followed by the data. Values that refuse the same data for the same reason share
 * one znode, because an application may create a value for each read. Thread-safe.
 */
final class RefusalReports {
    private static final String PREFIX = "refused-";
    private static final int LINES = 6;

    private final RecipeClient client;
    private final KeyPaths keys;
    private final String directory;
    /** The open reports, by their content without the last valid data. */
    private final ConcurrentHashMap<Report, Reporting> open = new ConcurrentHashMap<>();

    RefusalReports(RecipeClient client, KeyPaths keys, String directory) {
        this.client = client;
        this.keys = keys;
        this.directory = directory;
    }

    /**
     * The content of a znode.
     *
     * @param root the root of the configuration
     * @param refusal the key, the process and the reason
     * @param refusedAt the zxid of the transaction that wrote the refused data
     * @param good the last valid data, if there were any
     */
    private record Report(
            String root,
            Refusal refusal,
            long refusedAt,
            @Nullable ConfigEntry good) {
        byte[] encode() {
            long goodAt = good == null ? 0 : good.changedAt();
            String head = String.join(
                    "\n",
                    root,
                    refusal.key(),
                    refusal.process(),
                    refusal.reason().replaceAll("\\R", " "),
                    Long.toString(refusedAt),
                    Long.toString(goodAt),
                    "");
            byte[] bytes = head.getBytes(UTF_8);
            byte[] data = good == null ? new byte[0] : good.data();
            byte[] all = Arrays.copyOf(bytes, bytes.length + data.length);
            System.arraycopy(data, 0, all, bytes.length, data.length);
            return all;
        }

        static Optional<Report> decode(Node node) {
            byte[] bytes = node.data() == null ? new byte[0] : node.data();
            List<String> lines = new ArrayList<>();
            int from = 0;
            for (int at = 0; at < bytes.length && lines.size() < LINES; at++) {
                if (bytes[at] == '\n') {
                    lines.add(new String(bytes, from, at - from, UTF_8));
                    from = at + 1;
                }
            }
            try {
                String key = lines.get(1);
                long goodAt = Long.parseLong(lines.get(5));
                byte[] data = Arrays.copyOfRange(bytes, from, bytes.length);
                ConfigEntry good = goodAt == 0 ? null : new ConfigEntry(key, data, 0, 0, goodAt);
                Refusal refusal = new Refusal(key, lines.get(2), lines.get(3));
                return Optional.of(new Report(lines.get(0), refusal, Long.parseLong(lines.get(4)), good));
            } catch (IndexOutOfBoundsException | NumberFormatException notOurs) {
                return Optional.empty(); // not a report
            }
        }
    }

    /** {@return a report, which exists until each caller has closed it once} Only clients that may read the key may read it. */
    Reporting report(Refusal refusal, ConfigEntry refused, @Nullable ConfigEntry good) {
        Report subject = new Report(keys.root(), refusal, refused.changedAt(), null);
        Reporting reporting = open.compute(subject, (same, existing) -> {
            Reporting shared = existing == null ? new Reporting(subject) : existing;
            shared.users++;
            return shared;
        });
        if (good != null) {
            reporting.offer(good);
        }
        reporting.executor.execute(reporting::start);
        return reporting;
    }

    /** Creates the znode of one report. Confined to its executor. */
    final class Reporting implements Subscription {
        private final Report subject;
        /** Guarded by the entry in {@code open}. */
        private int users;

        private Report report;
        private final SerialExecutor executor =
                new SerialExecutor(client.runtime().callbackExecutor());
        private final BackgroundWork work = new BackgroundWork(client, directory, executor);
        private @Nullable OwnedNode node;
        private boolean started;
        private boolean closed;

        private Reporting(Report subject) {
            this.subject = subject;
            this.report = subject;
        }

        /** Adds the last valid data, unless the report already has these or newer ones. Thread-safe. */
        void offer(ConfigEntry good) {
            executor.execute(() -> {
                ConfigEntry known = report.good();
                if (known != null && known.changedAt() >= good.changedAt()) {
                    return;
                }
                report = new Report(report.root(), report.refusal(), report.refusedAt(), good);
                if (node != null && !closed) {
                    var unused = node.update(report.encode()); // if the server refuses them, the report stays as it is
                }
            });
        }

        private void start() {
            if (!started) {
                started = true;
                create();
            }
        }

        private void create() {
            client.async(executor).getAcl(keys.path(report.refusal().key())).whenComplete((acl, failure) -> {
                if (acl == null) {
                    work.tryAgain(failure, this::create);
                } else if (!closed) {
                    create(acl);
                }
            });
        }

        private void create(List<Acl> acl) {
            OwnedNode created = OwnedNode.builder(
                            client,
                            ZnodePath.child(directory, PREFIX + client.runtime().newGuid()))
                    .acl(acl)
                    .data(report.encode())
                    .build();
            node = created;
            created.created()
                    .whenComplete((stat, failure) -> executor.execute(() -> {
                        if (failure == null) {
                            work.succeeded();
                        } else {
                            work.tryAgain(failure, this::create);
                        }
                    }));
        }

        @Override
        public void close() {
            if (open.computeIfPresent(subject, (same, shared) -> --shared.users == 0 ? null : shared) != null) {
                return;
            }
            executor.execute(() -> {
                closed = true;
                work.close();
                if (node != null) {
                    node.close();
                }
            });
        }
    }

    /** {@return all current refusals} */
    CompletableFuture<List<Refusal>> all() {
        return reports(new SerialExecutor(client.runtime().callbackExecutor()))
                .thenApply(reports -> reports.stream()
                        .map(Report::refusal)
                        .sorted(Comparator.comparing(Refusal::key).thenComparing(Refusal::process))
                        .toList());
    }

    /**
     * {@return the latest valid data of a key that another process still has} Completes on the client's I/O thread, because a
     * callback may be waiting for it.
     */
    CompletableFuture<Optional<ConfigEntry>> goodOne(String key) {
        return reports(Runnable::run)
                .thenApply(reports -> reports.stream()
                        .filter(report -> report.refusal().key().equals(key))
                        .flatMap(report -> Optional.ofNullable(report.good()).stream())
                        .max(Comparator.comparingLong(ConfigEntry::changedAt)));
    }

    private CompletableFuture<List<Report>> reports(Executor completions) {
        AsyncClient async = client.async(completions);
        CompletableFuture<List<Report>> reports = SyncedRead.children(async, directory)
                .thenApply(children -> children.names().stream()
                        .filter(name -> name.startsWith(PREFIX))
                        .toList())
                .thenCompose(names -> Futures.map(names, name -> read(async, ZnodePath.child(directory, name))))
                .thenApply(found -> found.stream()
                        .flatMap(Optional::stream)
                        .filter(report -> report.root().equals(keys.root()))
                        .toList());
        return Failures.ifRefused(reports, ErrorCode.NO_NODE, List.of());
    }

    /** {@return a report; empty if it was withdrawn or this client may not read it} */
    private static CompletableFuture<Optional<Report>> read(AsyncClient async, String path) {
        CompletableFuture<Optional<Report>> report = async.get(path, null)
                .thenApply(node -> Optional.of(node)
                        .filter(found -> found.stat().isEphemeral()) // otherwise no process has refused anything
                        .flatMap(Report::decode));
        return Failures.ifRefused(
                Failures.ifRefused(report, ErrorCode.NO_NODE, Optional.empty()), ErrorCode.NO_AUTH, Optional.empty());
    }
}
