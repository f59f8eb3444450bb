package io.pinfold.cli;

import io.pinfold.ZnodePath;
import io.pinfold.client.PinfoldClient;
import io.pinfold.console.diagnosis.RecipeLayout;
import io.pinfold.locks.DistributedLock;
import io.pinfold.locks.JobGuard;
import io.pinfold.locks.JobRun;
import io.pinfold.locks.LockPlace;
import io.pinfold.locks.format.CommandFailure;
import io.pinfold.shell.DataText;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code pinfold job}: runs a command once per period, through a {@link JobGuard}. Confined to the thread that runs it. */
@Command(
        name = "job",
        description = "Runs a command once per period, however many hosts call it.",
        customSynopsis = "pinfold job [OPTIONS] --every=PERIOD PATH -- COMMAND...",
        preprocessor = ChildArguments.class,
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:COMMAND has succeeded, or is not due, or another process is running it",
            "1-255:exit code of COMMAND",
            "69:no server is reachable",
            "73:another process has been running the job for more than a period",
            "75:the lease was lost while COMMAND was running, or before the period was recorded",
            "126:COMMAND cannot be executed",
            "127:COMMAND was not found",
            "143:a signal has stopped the run, although COMMAND then exited with 0"
        },
        footer = {
            "",
            "Call it from cron or a timer on each host; they decide the time of day. The first call in a period runs"
                    + " COMMAND, and exit code 0 completes the period. After a failure, a signal or a lost lease, the"
                    + " next call runs it again. A call that has nothing to do prints nothing.",
            "",
            "The shell performs a redirection even if the job is not due, so -- dump >FILE empties the file at each"
                    + " such call. Write -- sh -c 'dump >FILE' instead.",
            "",
            "Periods: they are those of @OncePer. Minutes and hours count from 1970 in UTC. Days and months begin at"
                    + " midnight in --zone, and count from Monday, 1 January 2001. 24h is the same as 1d. A call in"
                    + " the last 30 s of a period waits for the next one, because a scheduler's clock may be ahead.",
            "",
            ChildOptions.ARGUMENTS,
            "",
            ChildOptions.ENVIRONMENT + " PINFOLD_PERIOD is the start of the period, such as 2027-03-28T00:00:00+01:00.",
            "",
            ChildOptions.JAVA_OPTIONS,
            "",
            ChildOptions.LOSS,
            "",
            ChildOptions.SIGNALS,
        })
final class JobCommand implements Callable<Integer> {
    private static final int TERMINATED = 143;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--every",
            required = true,
            paramLabel = "PERIOD",
            description = "The period, such as 15m, 1h, 1d, 7d or 1mo.")
    private String every = "";

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description =
                    "The scheduler's time zone, such as Europe/Berlin or UTC; required for days and months. Use the"
                            + " same one on all hosts.")
    private @Nullable String zone;

    @Option(
            names = "--at-most-once",
            description = "Record the period before COMMAND starts, so that a run is never repeated. A lost lease then"
                    + " does not stop COMMAND, because that would leave its work half done.")
    private boolean atMostOnce;

    @Mixin
    private ChildOptions child;

    private final ServerOptions servers;
    private final InstantSource clock;

    JobCommand(ServerOptions servers) {
        this(servers, InstantSource.system());
    }

    JobCommand(ServerOptions servers, InstantSource clock) {
        this.servers = servers;
        this.clock = clock;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Logging.errorsOnly();
        child.check(spec);
        Instant now = clock.instant();
        JobPeriods periods = JobPeriods.parse(every, zone, now);
        Instant time = periods.timeOfCall(now);
        Thread.sleep(Duration.between(now, time));
        try (SignalRelay signals = SignalRelay.toThisThread();
                PinfoldClient client = signals.closing(servers.connect("job"))) {
            int exitCode = runIfDue(client, periods, time);
            signals.endsWith(exitCode);
            return exitCode;
        }
    }

    private int runIfDue(PinfoldClient client, JobPeriods periods, Instant time)
            throws IOException, InterruptedException {
        JobGuard.Builder builder = periods.applyTo(JobGuard.builder(client, child.path()))
                .clock(InstantSource.fixed(time)) // A slow connection must not move the call into another period.
                .interruptOnLoss(false); // The runner ends the command, and takes an interrupt for a signal.
        JobGuard guard = (atMostOnce ? builder.atMostOnce() : builder).build();
        try {
            return guard.runIfDue(run -> run(client, run, periods)) ? 0 : skip(client, periods, time);
        } catch (CommandFailure e) {
            return e.exitCode();
        } catch (IllegalStateException e) { // The path has other data than a job's record.
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Many programs exit with 0 when a signal has cut their work short, so only a run without any signal succeeds. */
    private void run(PinfoldClient client, JobRun run, JobPeriods periods) throws CommandFailure {
        LeasedCommandRunner runner = new LeasedCommandRunner(client, servers, child, err(), !atMostOnce);
        try {
            LeasedCommandRunner.Outcome outcome =
                    runner.run(child.path(), run.lease(), Map.of("PINFOLD_PERIOD", periods.format(run.slotBegin())));
            if (outcome.exitCode() != 0) {
                throw new CommandFailure(outcome.exitCode());
            }
            if (outcome.signalled()) {
                throw new CommandFailure(TERMINATED);
            }
            Thread.sleep(LeasedCommandRunner.SIGNAL_DELAY);
        } catch (InterruptedException _) {
            throw new CommandFailure(TERMINATED);
        }
    }

    /** {@return the exit code of a call that has run nothing} A run that hangs must not look like success on all other hosts. */
    private int skip(PinfoldClient client, JobPeriods periods, Instant time) {
        Optional<LockPlace> running = DistributedLock.at(client, ZnodePath.child(child.path(), RecipeLayout.RUNNING))
                .inspect()
                .holder();
        String news = running.map(run -> DataText.visibleLine(run.owner()) + " has been running " + child.path()
                        + " since " + periods.format(run.since()))
                .orElse(child.path() + " is not due");
        if (running.isPresent() && periods.hasPassedBetween(running.get().since(), time)) {
            err().println("pinfold: " + news + ", for more than a period. End that process if it hangs");
            return Failure.NOT_IN_TIME;
        }
        if (child.isVerbose()) {
            err().println("pinfold: " + news);
        }
        return 0;
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
