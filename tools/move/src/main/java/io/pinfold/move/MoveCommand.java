package io.pinfold.move;

import io.pinfold.shell.ConnectedCommands;
import io.pinfold.shell.Connector;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code pinfold move}. Confined to the thread that runs it. */
@Command(
        name = "move",
        description = "Migrates a running Apache ZooKeeper ensemble to Pinfold.",
        mixinStandardHelpOptions = true)
public final class MoveCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    private MoveCommand() {}

    /**
     * Adds the command to a program.
     *
     * @param program the program
     * @param options makes the options of a connection
     */
    public static void add(CommandLine program, Supplier<? extends Connector> options) {
        CommandLine move = new CommandLine(new MoveCommand());
        ConnectedCommands.add(move, options, CheckCommand::new);
        ConnectedCommands.add(move, options, FollowStatusCommand::new);
        ConnectedCommands.addWithoutServers(move, options, FinishCommand::new);
        move.addSubcommand(new VerifyCommand());
        move.addSubcommand(new BackCommand());
        program.addSubcommand(move);
    }

    @Override
    public void run() {
        spec.commandLine().usage(spec.commandLine().getOut());
    }
}
