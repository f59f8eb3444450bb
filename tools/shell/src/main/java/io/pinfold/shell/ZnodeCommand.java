package io.pinfold.shell;

import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.ParameterException;

/** A command that asks servers. Its output is complete when it returns. Confined to the thread that runs it. */
abstract class ZnodeCommand implements Callable<Integer> {
    private final Arguments arguments;
    private final Supplier<Boolean> json;
    private final Workspace workspace;

    ZnodeCommand(Workspace workspace, String name, String description) {
        this.workspace = workspace;
        arguments = Arguments.of(this, name, description);
        json = arguments.flag("Print JSON, one object per line; binary data is in the field base64.", "--json");
        arguments.addHelp();
    }

    @Override
    public final Integer call() throws IOException, InterruptedException {
        try {
            int exitCode = run(workspace.client());
            workspace.requireOutput();
            return exitCode;
        } finally {
            workspace.out().flush();
            if (!workspace.isShell()) {
                workspace.close();
            }
        }
    }

    /** {@return the exit code} */
    abstract int run(PinfoldClient client) throws IOException, InterruptedException;

    final Arguments arguments() {
        return arguments;
    }

    final Workspace workspace() {
        return workspace;
    }

    /** {@return says that the arguments do not fit together} */
    final ParameterException wrong(String sentence) {
        return new ParameterException(arguments.spec().commandLine(), sentence);
    }

    /** Prints a line of text. */
    final void print(String line) {
        workspace.out().println(line);
    }

    /** Prints an object in JSON, if that is wanted. */
    final boolean printJson(JsonLine.Fields fields) throws IOException {
        if (json.get()) {
            print(JsonLine.of(fields));
        }
        return json.get();
    }

    /** Says something beside the output. */
    final void note(String sentence) {
        workspace.err().println(workspace.isShell() ? sentence : "pinfold: " + sentence);
    }
}
