package io.pinfold.cli;

import io.pinfold.server.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Unmatched;

/**
 * Lists {@code pinfold sim} among the commands. The script {@code pinfold} runs it from the module {@code simulator}. Confined to
 * the thread that runs it.
 */
@Command(name = "sim", description = "Runs simulated ensembles with faults, and checks their guarantees at every step.")
final class SimCommand implements Callable<Integer> {
    @Unmatched
    private List<String> args = new ArrayList<>();

    /** {@return the command for picocli} The help of an installed package omits it, because only a source tree has the simulator. */
    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(new SimCommand());
        String location = String.valueOf(SimCommand.class.getResource("SimCommand.class"));
        spec.usageMessage().hidden(location.contains("/lib/pinfold.jar!"));
        return spec;
    }

    @Override
    public Integer call() {
        throw new ConfigException("this jar has no simulator; run ./pinfold sim in the source directory");
    }
}
