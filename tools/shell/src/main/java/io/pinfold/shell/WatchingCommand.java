package io.pinfold.shell;

import io.pinfold.BadArgumentsException;
import io.pinfold.client.Watcher;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A command that reads a znode, and may leave a watch behind. Confined to the thread that runs it. */
abstract class WatchingCommand extends ZnodeCommand {
    private final Supplier<Boolean> watch =
            arguments().flag("In the shell: set a watch that reports the next change.", "-w", "--watch");

    private final Supplier<String> formerly = arguments()
            .add(Arguments.parameter(1, "", "Legacy form of -w.")
                    .arity("0..1")
                    .defaultValue("")
                    .hidden(true));

    WatchingCommand(Workspace workspace, String name, String description) {
        super(workspace, name, description);
    }

    /** {@return what reports a change of the znode, or null} */
    final @Nullable Watcher dataWatcher() {
        return isWatching() ? workspace().watches().data() : null;
    }

    /** {@return what reports a change of the children's names, or null} */
    final @Nullable Watcher childWatcher() {
        return isWatching() ? workspace().watches().children() : null;
    }

    private boolean isWatching() {
        if (!formerly.get().isEmpty() && !workspace().isShell()) {
            throw new BadArgumentsException(
                    formerly.get(), "unexpected argument " + formerly.get() + ": specify only one path");
        }
        return watch.get() || !formerly.get().isEmpty();
    }
}
