package io.pinfold.cli;

import io.pinfold.client.PinfoldClient;
import io.pinfold.framework.Lease;
import io.pinfold.locks.DistributedLock;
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

/** {@code pinfold lock}: a command that runs while a lock is held. Confined to the thread that runs it. */
@Command(
        name = "lock",
        description = "Runs a command while holding a lock.",
        customSynopsis = "pinfold lock [OPTIONS] PATH -- COMMAND...",
        preprocessor = ChildArguments.class,
        mixinStandardHelpOptions = true,
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0-255:exit code of COMMAND; 128 plus the signal number if a signal terminated it",
            "69:no server is reachable",
            "73:the lock was not acquired in time",
            "75:the lock was lost while COMMAND was running, even if COMMAND then exited on its own",
            "126:COMMAND cannot be executed",
            "127:COMMAND was not found"
        },
        footer = {
            "",
            ChildOptions.ARGUMENTS,
            "",
            ChildOptions.ENVIRONMENT,
            "",
            ChildOptions.JAVA_OPTIONS,
            "",
            ChildOptions.LOSS,
            "",
            ChildOptions.SIGNALS,
        })
final class LockCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(names = "--try", description = "Do not wait if another process holds the lock.")
    private boolean once;

    @Option(
            names = "--owner",
            paramLabel = "TEXT",
            description = "The holder's name, as shown by pinfold why; default: HOST/PID.")
    private @Nullable String owner;

    @Mixin
    private WaitOption waiting;

    @Mixin
    private ChildOptions child;

    private final ServerOptions servers;

    LockCommand(ServerOptions servers) {
        this.servers = servers;
    }

    @Override
    public Integer call() throws InterruptedException {
        Logging.errorsOnly();
        child.check(spec);
        PrintWriter err = spec.commandLine().getErr();
        try (SignalRelay signals = SignalRelay.toThisThread();
                PinfoldClient client = signals.closing(servers.connect("lock"))) {
            Optional<Lease> held = acquire(client);
            if (held.isEmpty()) {
                Duration wait = waiting.timeout();
                err.println("pinfold: could not acquire the lock " + child.path()
                        + (once || wait == null ? "" : " within " + DurationConverter.words(wait))
                        + "; to see who holds it, run: pinfold why "
                        + child.path());
                return Failure.NOT_IN_TIME;
            }
            try (Lease lease = held.get()) {
                LeasedCommandRunner.Outcome outcome =
                        new LeasedCommandRunner(client, servers, child, err, true).run(child.path(), lease, Map.of());
                signals.endsWith(outcome.exitCode());
                return outcome.exitCode();
            }
        }
    }

    private Optional<Lease> acquire(PinfoldClient client) throws InterruptedException {
        DistributedLock.Builder settings = DistributedLock.builder(client, child.path());
        if (owner != null) {
            settings.owner(owner);
        }
        DistributedLock lock = settings.build();
        if (once) {
            return lock.tryAcquire();
        }
        Duration wait = waiting.timeout();
        return wait == null ? Optional.of(lock.acquire()) : lock.tryAcquire(wait);
    }
}
