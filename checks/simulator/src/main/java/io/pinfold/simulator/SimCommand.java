package io.pinfold.simulator;

import io.pinfold.server.ConfigException;
import io.pinfold.simulator.follow.ZooKeeperBug;
import io.pinfold.simulator.life.Lives;
import io.pinfold.simulator.liveness.LivenessRuns;
import io.pinfold.simulator.recipes.Mistake;
import io.pinfold.simulator.recipes.RecipeFamily;
import io.pinfold.simulator.recipes.RecipePrograms;
import io.pinfold.testing.sim.PlantedBug;
import io.pinfold.testing.sim.SimCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * {@code pinfold sim}: simulated ensembles with faults. The script {@code pinfold} starts it from this module's jar; it
 * reports usage errors and failures like the other commands. Confined to its thread, except the runs.
 */
@Command(
        name = "sim",
        description = "Runs simulated ensembles with faults, and checks their guarantees at every step.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        footer = {
            "",
            "With --seed alone it runs that seed, and with --plan that plan. Otherwise it runs consecutive seeds until the"
                    + " time",
            "is up or a seed fails. Then it prints the seed, the shortest plan that shows the failure and how to run it",
            "again, and exits with code 1. With --keep-going it runs the remaining seeds too, and lists those that"
                    + " failed."
        })
public final class SimCommand implements Callable<Integer> {
    private static final long NANOS_PER_MINUTE = 60_000_000_000L;
    private static final int UNFORESEEN = 70;

    @Spec
    private CommandSpec spec;

    @Option(names = "--seed", paramLabel = "N", description = "The seed, or the first of many; default 1.")
    private @Nullable Long seed;

    @Option(names = "--seeds", paramLabel = "COUNT", description = "Maximum number of seeds to run.")
    private @Nullable Long seeds;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = "How long to run; default 1, without --seed and --seeds.")
    private @Nullable Double minutes;

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "Number of seeds to run in parallel; default one per CPU.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--keep-going", description = "Continues when a seed fails, and lists all failed seeds at the end.")
    private boolean keepGoing;

    @Option(names = "--plan", paramLabel = "FILE", description = "Runs the plan in this file.")
    private @Nullable Path plan;

    @Option(names = "--story", description = "Prints the events of a single seed or plan, line by line.")
    private boolean story;

    @Option(
            names = "--recipes",
            paramLabel = "NAMES",
            split = ",",
            description = "The recipes from which each seed chooses; default all.")
    private List<String> recipes = List.of();

    @Option(names = "--without-recipes", description = "Runs no programs with recipes, only clients of the server.")
    private boolean withoutRecipes;

    @Option(
            names = "--follow",
            description =
                    "Simulates servers that follow an Apache ZooKeeper ensemble. Without --recipes, only locks are used.")
    private boolean follow;

    @Option(
            names = "--liveness",
            description = "Makes slow disks, slow links and the faults of a minority permanent, and requires progress.")
    private boolean liveness;

    @Option(
            names = "--days",
            paramLabel = "D",
            description = "Simulates that many days of an application that uses many recipes at once, for each seed.")
    private @Nullable Integer days;

    @Option(
            names = "--break",
            paramLabel = "RULE",
            description = "Injects a bug on purpose, to show that the checks find it.")
    private String broken = "";

    private SimCommand() {}

    /**
     * Runs the command and ends the process.
     *
     * @param args {@code sim} and its options
     */
    public static void main(String[] args) {
        // Under Logback's default name, the file would silence every program that has this jar on its class path.
        System.getProperties().putIfAbsent("logback.configurationFile", "io/pinfold/simulator/logback.xml");
        System.exit(run(new PrintWriter(System.out, true), new PrintWriter(System.err, true), args));
    }

    /** Runs the command and returns the exit code. */
    static int run(PrintWriter out, PrintWriter err, String... args) {
        return commandLine().setOut(out).setErr(err).execute(args);
    }

    static CommandLine commandLine() {
        return new CommandLine(CommandSpec.create().name("pinfold"))
                .addSubcommand(new SimCommand())
                .setUsageHelpAutoWidth(true)
                .setParameterExceptionHandler((e, args) -> wrongCall(e))
                .setExecutionExceptionHandler((e, command, result) -> failed(e, command.getErr()));
    }

    private static int wrongCall(ParameterException e) {
        CommandLine command = e.getCommandLine();
        command.getErr().println("pinfold: " + e.getMessage());
        if (!UnmatchedArgumentException.printSuggestions(e, command.getErr())) {
            command.getErr().println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
        }
        return ExitCode.USAGE;
    }

    private static int failed(Exception e, PrintWriter err) {
        if (e instanceof ConfigException || e instanceof IOException) {
            err.println("pinfold: " + e.getMessage());
            return e instanceof ConfigException ? ExitCode.USAGE : ExitCode.SOFTWARE;
        }
        LoggerFactory.getLogger(SimCommand.class).error("Unexpected failure", e);
        err.println("pinfold: " + e);
        return UNFORESEEN;
    }

    @Override
    public Integer call() throws IOException {
        check();
        if (days != null) {
            return lives(days);
        }
        Optional<ReplicationRule> rule = ReplicationRule.named(broken);
        if (rule.isPresent() && !rule.get().isMissing()) {
            return rule.get()
                    .<ToIntFunction<CommandLine>>missingFor(Again.class)
                    .applyAsInt(spec.root().commandLine());
        }
        boolean isSingle = seed != null && seeds == null && minutes == null;
        if (liveness) {
            LivenessRuns runs = new LivenessRuns(this::again);
            int exitCode = isSingle ? once(runs, runs::run) : many(runs);
            if (!isSingle) {
                spec.commandLine().getOut().println(runs.excuses());
            }
            return exitCode;
        }
        boolean mistaken = Mistake.named(broken).isPresent();
        PlantedBug bug = planted(PlantedBug.values());
        if (follow) {
            boolean isAnyClient = recipes.isEmpty() && !withoutRecipes && !mistaken;
            FollowerRuns runs = new FollowerRuns(
                    bug, planted(ZooKeeperBug.values()), isAnyClient ? FollowerRuns::clients : maker(), this::again);
            return isSingle ? once(runs, runs::run) : many(runs);
        }
        SeededRuns trial = new SeededRuns(bug, maker(), this::again);
        if (plan != null) {
            return once("plan " + plan, FaultPlan.parse(Files.readString(plan)), trial);
        }
        if (seed != null && seeds == null && minutes == null) {
            return once("seed " + seed, FaultPlanner.of(seed), trial);
        }
        return many(trial);
    }

    /** Runs the same command again, with the classes that this one was loaded with. */
    static final class Again implements ToIntFunction<CommandLine> {
        @Override
        public int applyAsInt(CommandLine first) {
            List<String> args = first.getParseResult().originalArgs();
            return run(first.getOut(), first.getErr(), args.toArray(String[]::new));
        }
    }

    private void check() {
        if (!broken.isEmpty() && !breakable().contains(broken)) {
            throw new ConfigException(
                    "--break " + broken + " is unknown; valid values are " + String.join(", ", breakable()));
        }
        if (!follow && planted(ZooKeeperBug.values()) != ZooKeeperBug.NONE) {
            throw new ConfigException("--break " + broken + " needs --follow");
        }
        boolean breaksOther = !broken.isEmpty() && ReplicationRule.named(broken).isEmpty();
        if (liveness
                && (follow || days != null || plan != null || withoutRecipes || !recipes.isEmpty() || breaksOther)) {
            throw new ConfigException("--liveness can be combined only with --seed, --seeds, --minutes, --threads,"
                    + " --keep-going, --story, and --break for a rule of replication");
        }
        if (follow && plan != null) {
            throw new ConfigException("--follow has no plans; remove --plan");
        }
        if (days != null
                && (days < 1 || follow || plan != null || withoutRecipes || !recipes.isEmpty() || !broken.isEmpty())) {
            throw new ConfigException(
                    "--days must be at least 1, and can be combined only with --seed, --seeds, --minutes,"
                            + " --keep-going and --story");
        }
        if (threads < 1) {
            throw new ConfigException("--threads " + threads + " is out of range; it must be at least 1");
        }
        if (plan != null && !Files.isRegularFile(plan)) {
            throw new ConfigException(plan + ": there is no such file");
        }
    }

    private int lives(int length) {
        boolean isSingle = seed != null && seeds == null && minutes == null;
        PrintWriter out = spec.commandLine().getOut();
        long end = System.nanoTime()
                + (long) ((minutes == null && seeds == null ? 1 : minutes == null ? 1e6 : minutes) * NANOS_PER_MINUTE);
        AtomicLong left = new AtomicLong(isSingle ? 1 : seeds == null ? Long.MAX_VALUE : seeds);
        Lives lives = new Lives(length, keepGoing, story ? out::println : null);
        return lives.run(out, seed == null ? 1 : seed, () -> left.decrementAndGet() > 0 && System.nanoTime() < end)
                ? 0
                : 1;
    }

    private static List<String> breakable() {
        return Stream.of(ReplicationRule.values(), PlantedBug.values(), ZooKeeperBug.values(), Mistake.values())
                .flatMap(Arrays::stream)
                .filter(kind -> kind != PlantedBug.NONE && kind != ZooKeeperBug.NONE)
                .map(Enum::name)
                .toList();
    }

    /** {@return the one of these bugs that is to be injected; the first of them, which is none, if it is another kind} */
    private <B extends Enum<B>> B planted(B[] bugs) {
        return Arrays.stream(bugs)
                .filter(bug -> bug.name().equals(broken))
                .findFirst()
                .orElse(bugs[0]);
    }

    private Workload.Maker maker() {
        if (withoutRecipes) {
            return MixedClients::new;
        }
        return Mistake.named(broken).map(RecipePrograms::with).orElseGet(() -> RecipePrograms.of(families()));
    }

    private Set<RecipeFamily> families() {
        Set<RecipeFamily> chosen = recipes.isEmpty() ? RecipeFamily.all() : EnumSet.noneOf(RecipeFamily.class);
        for (String name : recipes) {
            chosen.add(RecipeFamily.labelled(name)
                    .orElseThrow(() -> new ConfigException("--recipes " + name + " is not a recipe; valid values are "
                            + RecipeFamily.labels(RecipeFamily.all()))));
        }
        return chosen;
    }

    private String again(long number) {
        return "./pinfold sim" + (liveness ? " --liveness" : "") + (follow ? " --follow" : "")
                + (withoutRecipes ? " --without-recipes" : "")
                + (recipes.isEmpty() ? "" : " --recipes " + String.join(",", recipes))
                + (broken.isEmpty() ? "" : " --break " + broken) + " --seed " + number;
    }

    private int once(String what, FaultPlan scenario, SeededRuns trial) {
        PrintWriter out = spec.commandLine().getOut();
        Consumer<String> listener = story ? out::println : null;
        try {
            SimCluster cluster = Simulation.run(scenario, trial.bug(), trial.maker(), listener);
            out.println(what + ": all guarantees hold, " + cluster.answers() + " answers");
            return 0;
        } catch (RuntimeException | AssertionError e) { // whatever the failure is, it is the result of this plan
            out.println(trial.explain(what, scenario, e));
            return 1;
        }
    }

    private int once(SeedRunner.Trial runs, BiFunction<Long, @Nullable Consumer<String>, SimCluster> run) {
        long number = Objects.requireNonNull(seed);
        PrintWriter out = spec.commandLine().getOut();
        try {
            SimCluster cluster = run.apply(number, story ? out::println : null);
            out.println("seed " + number + ": all guarantees hold, " + cluster.answers() + " answers");
            return 0;
        } catch (RuntimeException | AssertionError e) { // whatever the failure is, it is the result of this seed
            out.println(runs.explain(number, e));
            return 1;
        }
    }

    private int many(SeedRunner.Trial trial) {
        PrintWriter out = spec.commandLine().getOut();
        long first = seed == null ? 1 : seed;
        double limit = minutes == null && seeds == null ? 1 : minutes == null ? Double.MAX_VALUE : minutes;
        SimMeter meter = new SimMeter(out, first, seeds, (long) (limit * NANOS_PER_MINUTE));
        Queue<String> failures = new ConcurrentLinkedQueue<>();
        SeedRunner.Outcome outcome = SeedRunner.run(
                trial, first, meter, threads, (number, problem) -> keepGoing && note(number, problem, failures));
        meter.end();
        if (!outcome.failure().isEmpty()) {
            out.println(outcome.failure());
            return 1;
        }
        out.println(String.format(
                Locale.ROOT,
                "%,d seeds from %d on: all guarantees hold, %,d answers",
                outcome.runs(),
                first,
                outcome.answers()));
        out.println("rarest states: " + outcome.coverage().rarest());
        if (failures.isEmpty()) {
            return 0;
        }
        out.println(failures.size() + " more seeds failed:");
        failures.forEach(out::println);
        return 1;
    }

    /** Prints at once which seed failed and how, and adds it to the list. {@return true, so that the other seeds run} */
    private boolean note(long number, Throwable problem, Queue<String> failures) {
        String line =
                "seed " + number + ": " + problem.toString().lines().findFirst().orElse("");
        failures.add(line);
        spec.commandLine().getOut().println(line);
        return true;
    }
}
