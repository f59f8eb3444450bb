package io.pinfold.shell;

import io.pinfold.NotEmptyException;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** {@code delete}: one znode, or a subtree. Confined to the thread that runs it. */
final class DeleteCommand extends ZnodeCommand {
    private final Supplier<String> path = arguments().required(0, "PATH", "The znode.");

    private final Supplier<@Nullable Integer> formerly = arguments()
            .add(Arguments.parameter(1, "", "Legacy form of -v.")
                    .arity("0..1")
                    .type(Integer.class)
                    .hidden(true));

    private final Supplier<Integer> version = arguments()
            .add(Arguments.option("N", "Fail unless the znode has this version.", "-v", "--version")
                    .type(int.class)
                    .defaultValue("-1"));

    private final Supplier<Boolean> recursive = arguments()
            .flag(
                    "Also delete all znodes below it. On a terminal, the command asks for confirmation. It refuses / and /zookeeper.",
                    "-r",
                    "--recursive");

    private final Supplier<Boolean> agreed = arguments().flag("Do not ask for confirmation.", "-y", "--yes");

    DeleteCommand(Workspace workspace) {
        super(workspace, "delete", "Deletes a znode.");
    }

    @Override
    int run(PinfoldClient client) throws IOException, InterruptedException {
        if (recursive.get()) {
            if (version.get() != -1 || formerly.get() != null) {
                throw wrong("--version cannot be combined with --recursive");
            }
            return new SubtreeDeletion(client, workspace()).delete(path.get(), agreed.get());
        }
        Integer old = formerly.get();
        if (old != null && version.get() != -1 && !old.equals(version.get())) {
            throw wrong("the expected version is given twice, as " + version.get() + " and as " + old);
        }
        try {
            client.delete(path.get(), old == null ? version.get() : old);
        } catch (NotEmptyException e) {
            throw new NotEmptyException(
                    path.get(), "The znode " + path.get() + " has children. Delete them first, or use --recursive");
        }
        return 0;
    }
}
