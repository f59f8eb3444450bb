package io.pinfold.cli;

import io.pinfold.console.diagnosis.Problem;
import io.pinfold.shell.CommandWord;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Guards the command of {@code lock}, {@code elect} and {@code job} if no {@code --} precedes it, because picocli then takes Pinfold's options from
 * among its arguments. Those that were almost certainly meant for the command are refused. The others only cause a warning, because
 * working scripts rely on them. Stateless.
 */
final class ChildArguments implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
            Stack<String> remaining, CommandSpec spec, @Nullable ArgSpec unused, Map<String, Object> info) {
        List<String> args = CommandWord.inOrder(remaining);
        List<CommandWord> words = unprotectedWords(spec, args);
        for (int i = 1; i < words.size(); i++) {
            CommandWord word = words.get(i);
            boolean precedesArgument =
                    i + 1 < words.size() && words.get(i + 1).options().isEmpty();
            if (isHelp(word) || (precedesArgument && word.options().equals(List.of(spec.findOption("--verbose"))))) {
                int start = words.get(0).index();
                throw new ParameterException(
                        spec.commandLine(),
                        String.format(
                                "nothing was run, because %s would be read as an option of pinfold. Put pinfold's options first, and -- before the command:%n  %s %s -- %s",
                                word.text(),
                                spec.qualifiedName(),
                                quoted(args.subList(0, start)),
                                quoted(args.subList(start, args.size()))));
            }
        }
        return false; // picocli parses the arguments as usual
    }

    /** Prints a warning if the parsed command lacks words that were typed after its first word. */
    static void warnIfChanged(CommandSpec spec, List<String> command) {
        List<String> line = spec.root().commandLine().getParseResult().originalArgs();
        List<String> args = line.subList(line.indexOf(spec.name()) + 1, line.size());
        List<CommandWord> words = unprotectedWords(spec, args);
        if (!words.isEmpty() && args.size() - words.get(0).index() > command.size()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "pinfold: warning: without -- before the command, pinfold takes some of its arguments for itself."
                                    + " The command runs as: " + quoted(command));
        }
    }

    /** {@return the words from the command's first one up to the first {@code --}; none if that precedes the command} */
    private static List<CommandWord> unprotectedWords(CommandSpec spec, List<String> args) {
        List<CommandWord> words = CommandWord.scan(spec, args);
        return words.stream()
                .filter(word -> !word.text().startsWith("-"))
                .skip(1) // PATH
                .findFirst()
                .map(first -> words.subList(words.indexOf(first), words.size()))
                .orElse(List.of());
    }

    private static boolean isHelp(CommandWord word) {
        return word.options().stream().anyMatch(option -> option.usageHelp() || option.versionHelp());
    }

    /** {@return the words as they are typed in a POSIX shell} */
    private static String quoted(List<String> words) {
        return words.stream().map(Problem::shellWord).collect(Collectors.joining(" "));
    }
}
