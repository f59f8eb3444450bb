package io.pinfold.shell;

import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.util.function.Supplier;

/** {@code deleteall}: the name that ZooKeeper's shell has for the deletion of a subtree. Confined to the thread that runs it. */
final class DeleteAllCommand extends ZnodeCommand {
    private final Supplier<String> path = arguments().required(0, "PATH", "The znode.");

    private final Supplier<Boolean> agreed = arguments().flag("Do not ask for confirmation.", "-y", "--yes");

    DeleteAllCommand(Workspace workspace) {
        super(workspace, "deleteall", "Deletes a znode and all znodes below it.");
        arguments()
                .add(Arguments.option("N", "Has no effect: ZooKeeper's batch size.", "-b")
                        .type(int.class)); // old scripts say it
    }

    @Override
    int run(PinfoldClient client) throws IOException, InterruptedException {
        return new SubtreeDeletion(client, workspace()).delete(path.get(), agreed.get());
    }
}
