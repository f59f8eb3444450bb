package io.pinfold.embedded;

import io.pinfold.server.ConfigException;
import io.pinfold.server.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the links of a {@link SharedDirectory} that was lost. Otherwise the next instances to start would register there and found a
 * second ensemble, which grants the same locks.
 *
 * <p>Every instance saves the links in its data directory, and checks them while it runs. A starting instance gives the running ones time
 * to restore the links, then uses its own copy, and registers only after that. A single missing link of another instance is left alone,
 * because that is how an operator replaces a member.
 *
 * <p>Confined to the starting thread until {@link #maintain}, and then to its own.
 */
final class LinkKeeper implements Discovery {
    private static final Logger LOG = LoggerFactory.getLogger(LinkKeeper.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final int CHECKS_BEFORE_REGISTERING = 8;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Path directory;
    private final SharedDirectory shared;
    private final InstanceAddress self;
    private final Path dataDir;
    private final Path file;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread daemon = new Thread(task, "pinfold-embedded-links");
        daemon.setDaemon(true);
        return daemon;
    });

    /** The last known address of each member, in the order of their server IDs. */
    private List<InstanceAddress> members = List.of();

    private List<InstanceAddress> saved = List.of();
    private String lastProblem = "";

    LinkKeeper(Path directory, InstanceAddress self, Path dataDir) {
        this.directory = directory;
        this.shared = new SharedDirectory(directory, self);
        this.self = self;
        this.dataDir = dataDir;
        this.file = dataDir.resolve("embedded-members");
    }

    @Override
    public Places find(int size) throws IOException, InterruptedException {
        Files.createDirectories(directory); // reports a wrong path at once
        for (int check = 0; check < CHECKS_BEFORE_REGISTERING; check++) {
            SortedMap<Integer, InstanceAddress> links = shared.members(size);
            if (links.size() == size) {
                return shared.places(links);
            }
            Pause.of(INTERVAL);
        }
        members = load().stream().limit(size).toList();
        restoreIfLost(shared.members(size));
        return shared.find(size);
    }

    @Override
    public boolean isSelf(InstanceAddress member) {
        return shared.isSelf(member);
    }

    @Override
    public boolean knowsFormerMember() throws IOException {
        return shared.knowsFormerMember();
    }

    @Override
    public void withdraw() {
        shared.withdraw();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // check reports its failures
    public void maintain(Places places) {
        members = places.members();
        check(places.own());
        long millis = INTERVAL.toMillis();
        thread.scheduleWithFixedDelay(() -> check(places.own()), millis, millis, TimeUnit.MILLISECONDS);
    }

    private void check(int own) {
        try {
            SortedMap<Integer, InstanceAddress> links = shared.members(members.size());
            InstanceAddress named = links.get(own);
            if (named != null && !named.equals(self)) {
                report("the link of this member points to " + named + "; correct it, or stop this instance");
                return;
            }
            List<InstanceAddress> current = new ArrayList<>(members);
            links.forEach((id, address) -> current.set(id - 1, address));
            members = List.copyOf(current);
            restoreIfLost(links);
            save();
            lastProblem = "";
        } catch (IOException | ConfigException e) {
            report(e.toString());
        }
    }

    private void restoreIfLost(SortedMap<Integer, InstanceAddress> links) throws IOException {
        boolean lacksOwn = members.contains(self) && !links.containsValue(self);
        boolean lacksAll = members.size() > 1 && links.values().stream().noneMatch(members::contains);
        if (lacksOwn || lacksAll) {
            shared.restore(members);
        }
    }

    private List<InstanceAddress> load() throws IOException {
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file).stream()
                            .map(InstanceAddress::parse)
                            .toList()
                    : List.of();
        } catch (ConfigException e) {
            throw new IOException(
                    file + " is damaged; restore the links of the shared directory, or delete the file", e);
        }
    }

    private void save() throws IOException {
        if (!members.equals(saved)) {
            Path next = dataDir.resolve(file.getFileName() + ".new");
            PrivateFiles.createDirectory(dataDir);
            PrivateFiles.write(
                    next, members.stream().map(address -> address + "\n").collect(Collectors.joining()));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            saved = members;
        }
    }

    private void report(String problem) {
        if (!problem.equals(lastProblem)) {
            lastProblem = problem;
            LOG.warn("links-not-maintained members={} reason={}", members, problem);
        }
    }

    /** Waits for a running check, so that the caller can delete the directories afterwards. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
