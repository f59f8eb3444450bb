package io.pinfold.shell;

import io.pinfold.WatchMode;
import io.pinfold.WatcherType;
import io.pinfold.client.PinfoldClient;
import java.util.function.Supplier;

/** Watches that stay while the shell goes on. Each command is confined to the thread that runs it. */
final class WatchCommands {
    private WatchCommands() {}

    static final class AddWatch extends ZnodeCommand {
        private final Supplier<String> path = arguments().required(0, "PATH", "The znode.");

        private final Supplier<WatchMode> mode = arguments()
                .add(Arguments.option(
                                "MODE",
                                "PERSISTENT for the znode and the names of its children, PERSISTENT_RECURSIVE for it and"
                                        + " all znodes below it (default).",
                                "-m",
                                "--mode")
                        .type(WatchMode.class)
                        .defaultValue("PERSISTENT_RECURSIVE"));

        AddWatch(Workspace workspace) {
            super(workspace, "addWatch", "Adds a persistent watch, which reports every change.");
        }

        @Override
        int run(PinfoldClient client) {
            workspace().watches().add(client, path.get(), mode.get());
            return 0;
        }
    }

    static final class RemoveWatches extends ZnodeCommand {
        private final Supplier<String> path = arguments().required(0, "PATH", "The znode.");

        private final Supplier<Boolean> children = arguments().flag("Remove the child watch.", "-c");

        private final Supplier<Boolean> data = arguments().flag("Remove the data watch.", "-d");

        private final Supplier<Boolean> persistent = arguments().flag("Remove the persistent watch.", "-p");

        private final Supplier<Boolean> recursive = arguments().flag("Remove the persistent recursive watch.", "-r");

        RemoveWatches(Workspace workspace) {
            super(workspace, "removewatches", "Removes watches of this session.");
            // Old scripts say these.
            arguments().flag("All (default).", "-a");
            arguments().flag("Has no effect; accepted for compatibility with zkCli.sh.", "-l");
        }

        @Override
        int run(PinfoldClient client) {
            WatcherType type = children.get()
                    ? WatcherType.CHILDREN
                    : data.get()
                            ? WatcherType.DATA
                            : persistent.get()
                                    ? WatcherType.PERSISTENT
                                    : recursive.get() ? WatcherType.PERSISTENT_RECURSIVE : WatcherType.ANY;
            workspace().watches().remove(client, path.get(), type);
            return 0;
        }
    }
}
