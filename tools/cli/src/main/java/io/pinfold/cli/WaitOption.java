package io.pinfold.cli;

import io.pinfold.shell.DurationConverter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that limits how long {@code lock} and {@code elect} wait. Confined to the thread that runs the command. */
final class WaitOption {
    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Maximum time to wait, such as 500ms, 30s or 5m; default: no limit.")
    private @Nullable Duration wait;

    /** {@return the maximum time to wait, or null if there is no limit} */
    @Nullable
    Duration timeout() {
        return wait;
    }
}
