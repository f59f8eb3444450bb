package io.pinfold.rules;

import static io.pinfold.rules.Repository.ROOT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs ShellCheck and ESLint on the scripts of the repository, including those that are not committed yet. */
@Tag("long")
@Tag("safety")
@DisabledOnOs(OS.WINDOWS)
class ScriptsTest {
    /** These scripts are older than the static checks. Never add one. */
    private static final Set<String> UNCHECKED = Set.of("pinfold", "samples/move-and-back.sh");

    private static final Pattern SHELL_SHEBANG = Pattern.compile("#!.*\\b(ba)?sh\\b");

    private record Result(int exitCode, String output) {}

    @Test
    void shellCheckFindsNothing() throws Exception {
        List<String> scripts = new ArrayList<>();
        for (String file : files()) {
            if (file.endsWith(".sh") || hasShellShebang(file)) {
                scripts.add(file);
            }
        }
        assertTrue(scripts.containsAll(UNCHECKED), "The search for scripts has missed some: " + scripts);
        scripts.removeAll(UNCHECKED);

        assertClean("shellcheck", "shellcheck --external-sources \"$@\"", scripts);
    }

    @Test
    void eslintFindsNothing() throws Exception {
        List<String> scripts =
                files().stream().filter(file -> file.matches(".*\\.[cm]?js")).toList();
        assertTrue(scripts.stream().anyMatch(file -> file.endsWith("/app.js")), scripts::toString);

        assertClean(
                "eslint",
                "NODE_PATH=$(npm root -g) eslint --max-warnings 0 --config checks/rules/eslint.config.cjs \"$@\"",
                scripts);
    }

    private static void assertClean(String linter, String command, List<String> scripts) throws Exception {
        assumeTrue(run("command -v " + linter, List.of()).exitCode() == 0, "there is no " + linter);
        Result result = run(command, scripts);
        assertEquals(0, result.exitCode(), result.output());
    }

    private static List<String> files() throws Exception {
        Result listing = run("git ls-files -z --cached --others --exclude-standard", List.of());
        assertEquals(0, listing.exitCode(), listing.output());
        return Pattern.compile("\0")
                .splitAsStream(listing.output())
                .filter(file -> Files.isRegularFile(ROOT.resolve(file)))
                .toList();
    }

    private static boolean hasShellShebang(String file) throws IOException {
        try (var in = Files.newInputStream(ROOT.resolve(file))) {
            return SHELL_SHEBANG
                    .matcher(new String(in.readNBytes(80), ISO_8859_1))
                    .lookingAt();
        }
    }

    private static Result run(String script, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
        command.addAll(arguments);
        Process process = new ProcessBuilder(command)
                .directory(ROOT.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
