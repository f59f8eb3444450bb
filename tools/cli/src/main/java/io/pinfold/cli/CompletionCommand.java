package io.pinfold.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pinfold completion}: lets a shell complete commands and options. Confined to the thread that runs it. */
@Command(
        name = "completion",
        description = "Prints a shell completion script for commands and options.",
        mixinStandardHelpOptions = true,
        footer = {"", "Use it with: source <(pinfold completion bash)"})
final class CompletionCommand implements Runnable {
    /** The shells that understand the script. */
    enum Shell {
        BASH,
        ZSH
    }

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "bash|zsh", description = "The shell; the same script works in each.")
    private Shell shell = Shell.BASH;

    @Override
    public void run() {
        spec.commandLine().getOut().print(AutoComplete.bash("pinfold", Main.commandLine()));
        spec.commandLine().getOut().flush();
    }
}
