package io.pinfold.benchmarks;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Compares Pinfold with released peers on this machine. */
@Command(
        name = "checks/benchmarks/run",
        description = "Compares Pinfold with released peers on this machine. Run nothing else on it meanwhile.",
        mixinStandardHelpOptions = true,
        subcommands = {
            OperationsCommand.class,
            ClientsCommand.class,
            RecipesCommand.class,
            ReadShareCommand.class,
            FailuresCommand.class,
            GapsCommand.class,
            ReconnectCommand.class,
            SlowCommand.class,
            ScaleCommand.class,
            ListingCommand.class
        })
final class Main implements Runnable {
    @Spec
    private CommandSpec spec;

    private Main() {}

    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true);
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Which benchmark?");
    }
}
