package io.pinfold.shell;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Stack;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A word of a command line, with the options that picocli will read from it. Picocli's own result has no positions. Immutable.
 *
 * @param index the position among the arguments
 * @param text the word as it was typed
 * @param options several for a cluster such as {@code -vh}; none for a parameter or an unknown option
 */
public record CommandWord(int index, String text, List<OptionSpec> options) {
    /** {@return the arguments that picocli passes to a preprocessor, in the order in which they were typed} */
    public static List<String> inOrder(Stack<String> remaining) {
        List<String> args = new ArrayList<>(remaining);
        Collections.reverse(args);
        return args;
    }

    /** {@return the words before the first {@code --}, except for those that are the value of an option} */
    public static List<CommandWord> scan(CommandSpec command, List<String> args) {
        int end = args.contains("--") ? args.indexOf("--") : args.size();
        List<CommandWord> words = new ArrayList<>();
        for (int index = 0; index < end; ) {
            CommandWord word = new CommandWord(index, args.get(index), optionsIn(command, args.get(index)));
            words.add(word);
            index += word.isFollowedByValue() ? 2 : 1;
        }
        return words;
    }

    /** {@return a word without its {@code =VALUE}} */
    static String nameOf(String text) {
        return text.split("=", 2)[0];
    }

    private static List<OptionSpec> optionsIn(CommandSpec command, String text) {
        OptionSpec named = command.optionsMap().get(nameOf(text));
        if (named != null) {
            return List.of(named);
        }
        List<OptionSpec> cluster = new ArrayList<>();
        for (int i = 1; text.startsWith("-") && i < text.length(); i++) {
            OptionSpec option = command.posixOptionsMap().get(text.charAt(i));
            if (option != null) {
                cluster.add(option);
            }
            if (option == null || option.arity().min() > 0) {
                break; // the rest is unknown, or the option's value
            }
        }
        return List.copyOf(cluster);
    }

    private boolean isFollowedByValue() {
        if (options.isEmpty()) {
            return false;
        }
        OptionSpec last = options.get(options.size() - 1);
        boolean endsWithName = List.of(last.names()).contains(text) || text.length() == 1 + options.size();
        return endsWithName && last.arity().min() > 0;
    }
}
