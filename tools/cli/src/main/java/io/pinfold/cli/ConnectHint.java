package io.pinfold.cli;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Tells a caller who named the servers in a way that the command does not know about the right one. Stateless. */
final class ConnectHint {
    private static final String CONNECT = "--connect";
    /** What means the servers in other commands and programs. */
    private static final Set<String> NAMES = Set.of(
            CONNECT, "-s", "-server", "--server", "--servers", "--host", "--zookeeper", "--zk", "--connect-string");

    private ConnectHint() {}

    /** {@return a sentence for a call that was wrong, if the servers may be the reason} */
    static Optional<String> of(CommandSpec command, List<String> words) {
        OptionSpec connect = command.findOption(CONNECT);
        for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
            String[] word = words.get(i).split("=", 2);
            String value = word.length == 2 ? word[1] : i + 1 < words.size() ? words.get(i + 1) : "";
            if (!NAMES.contains(word[0])) {
                continue;
            }
            OptionSpec given = command.findOption(word[0]);
            if (connect == null) {
                return withoutOption(command, word[0]);
            }
            if (connect.equals(given)) {
                if (value.matches("(?i)https?://.*") && command.findOption("--server") != null) {
                    return Optional.of("--connect takes HOST:PORT of the servers. A URL belongs to --server.");
                }
            } else if (given == null || value.matches("[^/]+:\\d+(/.*)?")) {
                return Optional.of("Name the servers with --connect HOST:PORT, not with " + word[0] + ".");
            }
        }
        return Optional.empty();
    }

    private static Optional<String> withoutOption(CommandSpec command, String name) {
        if (!command.subcommands().isEmpty()) {
            return Optional.of("Name the servers with --connect HOST:PORT, after the command.");
        }
        if (command.findOption("--connect-timeout") != null) {
            return Optional.of("This command finds the servers through its CONFIG; leave out " + name + ".");
        }
        return Optional.empty();
    }
}
