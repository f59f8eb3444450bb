package io.pinfold.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code pinfold shell}: commands from a terminal, a script or the arguments. Confined to the thread that runs it. */
@Command(
        name = "shell",
        description = "Runs COMMAND, or reads commands from a terminal or script, as ZooKeeper's zkCli.sh does.",
        sortOptions = false,
        footer = {
            "",
            "The exit code is 0 if the last command succeeded, 127 if that command does not exist, and 1 otherwise."
                    + " Type help to list all commands.",
            "",
            "The output matches zkCli.sh 3.9, with these differences:",
            "- There is no greeting, no prompt in scripts, and no report of connections or removed watches.",
            "- Usage errors are worded differently; errors from the server are the same.",
            "- setquota -N and -B say on standard error what the servers need to enforce them.",
            "- deleteall first says how many znodes it deletes, and refuses / and /zookeeper.",
            "- Commands fail after close, and after the expiry of a session that had ephemeral znodes;"
                    + " connect opens a new session.",
            "",
            "A symbolic link to pinfold that is named zkCli.sh starts this shell. In a terminal, Tab"
                    + " completes commands, options and paths. The history is in $XDG_STATE_HOME/pinfold/history"
                    + " or ~/.pinfold_history, without passwords. Write $'a\\n' for characters that quotes cannot contain."
        })
public final class ShellCommand implements Callable<Integer> {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    @Option(names = "-timeout", hidden = true, description = "ZooKeeper's option for the session timeout, in ms.")
    @SuppressWarnings("unused") // old scripts say it
    private int ignoredTimeout;

    @Option(names = "-waitforconnection", hidden = true, description = "Has no effect: the shell always waits.")
    @SuppressWarnings("unused") // old scripts say it
    private boolean waits;

    @Option(names = "-r", description = "Allow a read-only server without a quorum, whose data may be stale.")
    private boolean readOnly;

    @Mixin
    @SuppressWarnings("unused") // picocli reads it
    private final HelpOption help = new HelpOption();

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "A command and its arguments.")
    private List<String> words = List.of();

    private final Connector connector;

    private ShellCommand(Connector connector) {
        this.connector = connector;
    }

    /**
     * Adds the shell to a program.
     *
     * @param program the program
     * @param options makes the options of a connection
     */
    public static void add(CommandLine program, Supplier<? extends Connector> options) {
        Connector connector = options.get();
        CommandLine command = new CommandLine(new ShellCommand(connector));
        command.getCommandSpec().addMixin("connection", ZnodeCommands.longNames(connector));
        program.addSubcommand(command.setStopAtPositional(true));
    }

    @Override
    public Integer call() throws IOException {
        try (Workspace workspace = new Workspace(connector, true)) {
            if (readOnly) {
                workspace.allowReadOnly();
            }
            ShellInterpreter interpreter = new ShellInterpreter(workspace);
            if (!words.isEmpty()) {
                return interpreter.run(words);
            }
            if (Screen.isInteractive() && TerminalSession.isAvailable()) {
                return TerminalSession.run(interpreter, workspace);
            }
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            workspace.readScript();
            String line = lines.readLine();
            while (line != null && !interpreter.isEnded()) {
                interpreter.execute(line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line);
                line = interpreter.isEnded() ? null : lines.readLine();
            }
            return interpreter.exitCode();
        }
    }
}
