package io.pinfold.simulator.recipes;

import io.pinfold.config.ConfigSnapshot;
import io.pinfold.config.ConfigTree;
import io.pinfold.testing.sim.SimContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks programs that start with the last configuration from a file. It must be at least as new as the one that
 * earlier runs of the program reported, and must be marked as possibly outdated. The files are real, and every pending
 * write finishes before a read. Confined to the simulation thread.
 */
final class ColdStarts {
    static final String PROMISE = "ConfigColdStart";

    /** In memory where Linux offers that: on a disk, a run would wait for each of its many forced writes. */
    private static final Path DIRECTORY =
            Files.isWritable(Path.of("/dev/shm")) ? Path.of("/dev/shm") : Path.of(System.getProperty("java.io.tmpdir"));

    private final WorkloadContext context;
    private final SimContext simContext;
    private final Map<String, Path> files = new HashMap<>();
    private final Map<String, ConfigTree> last = new HashMap<>();
    private final Map<String, ConfigSnapshot> told = new HashMap<>();

    ColdStarts(WorkloadContext context) {
        this.context = context;
        this.simContext = context.environment();
    }

    ConfigTree start(ProgramRun run, String root) {
        ConfigTree before = last.get(run.name());
        if (before != null) {
            before.closeAsync().join();
        }
        String owner = context.has(Mistake.LAST_GOOD_MISLAID) ? run.holder() : run.name();
        Path file = files.computeIfAbsent(owner, name -> newName());
        ConfigTree tree = ConfigTree.builder(run.client(), root).lastGood(file).build();
        last.put(run.name(), tree);
        judge(run, tree);
        ConfigChecker checker = new ConfigChecker(simContext::violated, run.holder());
        tree.onChange(change -> {
            checker.told(change);
            told.put(run.name(), change.after());
        });
        return tree;
    }

    private void judge(ProgramRun run, ConfigTree tree) {
        ConfigSnapshot found = tree.snapshot();
        if (tree.freshness().live()) {
            simContext.violated(PROMISE, run.holder() + " reports a configuration from a file as up to date");
        }
        ConfigSnapshot seen = told.get(run.name());
        if (seen == null) {
            return;
        }
        if (found.zxid() < seen.zxid()) {
            simContext.violated(
                    PROMISE,
                    run.holder() + " starts with the configuration of zxid 0x" + Long.toHexString(found.zxid())
                            + ", though 0x" + Long.toHexString(seen.zxid()) + " had been seen");
        }
        SnapshotReporter.show(simContext, run.holder() + " at its start", found, false);
    }

    private static Path newName() {
        try {
            Path file = Files.createTempFile(DIRECTORY, "pinfold-sim-", ".config");
            Files.delete(file); // there is no configuration yet
            file.toFile().deleteOnExit(); // for runs that fail
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** No program starts any more. */
    void close(List<ConfigTree> trees) {
        trees.forEach(tree -> tree.closeAsync().join());
        for (Path file : files.values()) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
