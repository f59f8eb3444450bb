package io.pinfold.shell;

import java.util.Arrays;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Refuses a mistyped long option of a command that would store an unknown option as data. Stateless. */
final class MistypedOptionCheck implements IParameterPreprocessor {
    @Override
    public boolean preprocess(
            Stack<String> remaining, CommandSpec command, @Nullable ArgSpec unused, Map<String, Object> info) {
        for (CommandWord word : CommandWord.scan(command, CommandWord.inOrder(remaining))) {
            if (word.options().isEmpty() && word.text().startsWith("--")) {
                check(command, CommandWord.nameOf(word.text()));
            }
        }
        return false; // picocli parses the arguments as usual
    }

    private static void check(CommandSpec command, String name) {
        for (String option : command.optionsMap().keySet()) {
            if (option.startsWith("--") && isOneEditAway(name, option)) {
                throw new ParameterException(
                        command.commandLine(),
                        name + " is unknown; did you mean " + option + "? To store it as data, put -- before it.");
            }
        }
    }

    /** {@return whether two different words differ by one inserted, deleted or replaced character, or by a swap of two neighbours} */
    private static boolean isOneEditAway(String a, String b) {
        if (a.length() < b.length()) {
            return isOneEditAway(b, a);
        }
        int at = Arrays.mismatch(a.toCharArray(), b.toCharArray());
        String rest = a.substring(at + 1);
        if (a.length() > b.length()) {
            return rest.equals(b.substring(at));
        }
        return b.endsWith(rest) || b.endsWith(rest.substring(0, 1) + a.charAt(at) + rest.substring(1));
    }
}
