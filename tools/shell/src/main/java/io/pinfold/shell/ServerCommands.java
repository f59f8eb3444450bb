package io.pinfold.shell;

import io.pinfold.client.PinfoldClient;
import java.util.List;
import java.util.function.Supplier;

/** Short questions to the server. Each command is confined to the thread that runs it. */
final class ServerCommands {
    private ServerCommands() {}

    static final class Sync extends ZnodeCommand {
        private final Supplier<String> path = arguments().required(0, "PATH", "Any path.");

        Sync(Workspace workspace) {
            super(workspace, "sync", "Waits until the server has caught up with the leader.");
        }

        @Override
        int run(PinfoldClient client) {
            client.sync(path.get());
            print("Sync is OK");
            return 0;
        }
    }

    static final class CountDescendants extends ZnodeCommand {
        private final Supplier<String> path = arguments().required(0, "PATH", "The znode.");

        CountDescendants(Workspace workspace) {
            super(workspace, "getAllChildrenNumber", "Counts the descendants of a znode.");
        }

        @Override
        int run(PinfoldClient client) {
            print(Integer.toString(client.countDescendants(path.get())));
            return 0;
        }
    }

    static final class Ephemerals extends ZnodeCommand {
        private final Supplier<String> prefix =
                arguments().optional(0, "PREFIX", "List only paths with this prefix.", "/");

        Ephemerals(Workspace workspace) {
            super(workspace, "getEphemerals", "Lists the ephemeral znodes of this session.");
        }

        @Override
        int run(PinfoldClient client) {
            List<String> paths = client.ephemerals(prefix.get());
            print(paths.toString());
            return 0;
        }
    }
}
