package io.pinfold.cli;

import io.pinfold.client.PinfoldClient;
import io.pinfold.election.ElectionBuilder;
import io.pinfold.election.ElectionLayout;
import io.pinfold.election.LeaderElection;
import io.pinfold.election.Leadership;
import io.pinfold.shell.DurationConverter;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pinfold elect}: a command that runs while this candidate leads. Confined to the thread that runs it. */
@Command(
        name = "elect",
        description = "Joins a leader election, and runs a command while it is the leader.",
        customSynopsis = "pinfold elect [OPTIONS] PATH -- COMMAND...",
        preprocessor = ChildArguments.class,
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0-255:exit code of COMMAND; 128 plus the signal number if a signal terminated it",
            "69:no server is reachable",
            "73:the candidate was not elected in time",
            "75:leadership was lost while COMMAND was running, even if COMMAND then exited on its own",
            "126:COMMAND cannot be executed",
            "127:COMMAND was not found"
        },
        footer = {
            "",
            ChildOptions.ARGUMENTS,
            "",
            ChildOptions.ENVIRONMENT + " PINFOLD_TERM equals the token, and PINFOLD_CANDIDATE is the candidate's name.",
            "",
            ChildOptions.JAVA_OPTIONS,
            "",
            ChildOptions.LOSS,
            "",
            ChildOptions.SIGNALS,
        })
final class ElectCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--candidate", paramLabel = "NAME", description = "The candidate's name; default: HOST/PID.")
    private @Nullable String candidate;

    @Option(
            names = "--metadata",
            paramLabel = "TEXT",
            description = "Text that observers see, such as the address of the leader.")
    private @Nullable String metadata;

    @Option(
            names = "--again",
            description = "Rejoin the election after losing leadership, and restart COMMAND when elected.")
    private boolean again;

    @Option(
            names = "--selector",
            description = "Use the znode layout of Curator's LeaderSelector instead of its LeaderLatch. Without this"
                    + " option, the candidate stands by while it finds a selector on PATH.")
    private boolean selector;

    @Mixin
    private WaitOption waiting;

    @Mixin
    private ChildOptions child;

    private final ServerOptions servers;

    ElectCommand(ServerOptions servers) {
        this.servers = servers;
    }

    @Override
    public Integer call() throws InterruptedException {
        Logging.errorsOnly();
        child.check(spec);
        PrintWriter err = spec.commandLine().getErr();
        try (SignalRelay signals = SignalRelay.toThisThread();
                PinfoldClient client = signals.closing(servers.connect("elect"));
                LeaderElection election = election(client)) {
            LeasedCommandRunner run = new LeasedCommandRunner(client, servers, child, err, true);
            Duration wait = waiting.timeout();
            while (true) {
                Optional<Leadership> elected =
                        wait == null ? Optional.of(election.campaign()) : election.tryCampaign(wait);
                if (elected.isEmpty()) {
                    err.println("pinfold: not elected at " + child.path()
                            + (wait == null ? "" : " within " + DurationConverter.words(wait))
                            + "; to see the leader, run: pinfold why "
                            + child.path());
                    return Failure.NOT_IN_TIME;
                }
                LeasedCommandRunner.Outcome outcome = lead(run, elected.get());
                if (!again || !outcome.mayRunAgain()) {
                    signals.endsWith(outcome.exitCode());
                    return outcome.exitCode();
                }
            }
        }
    }

    private LeasedCommandRunner.Outcome lead(LeasedCommandRunner run, Leadership elected) throws InterruptedException {
        try (Leadership leadership = elected) {
            return run.run(
                    child.path(),
                    leadership,
                    Map.of(
                            "PINFOLD_TERM",
                            String.valueOf(leadership.term()),
                            "PINFOLD_CANDIDATE",
                            leadership.candidate()));
        }
    }

    private LeaderElection election(PinfoldClient client) {
        ElectionBuilder settings = LeaderElection.builder(client, child.path());
        if (candidate != null) {
            settings.candidate(candidate);
        }
        if (metadata != null) {
            settings.metadata(metadata);
        }
        if (selector) {
            settings.layout(ElectionLayout.SELECTOR);
        }
        return settings.build();
    }
}
