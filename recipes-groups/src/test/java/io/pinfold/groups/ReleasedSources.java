package io.pinfold.groups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Compiles sources of this package from the Git history into the package {@code released}, on the current client. */
final class ReleasedSources {
    private static final String DIRECTORY = "recipes-groups/src/main/java/io/pinfold/groups/";

    private ReleasedSources() {}

    /** {@return the loader of the classes} They use the current version of each public class that is not named. */
    static URLClassLoader compile(String commit, Path directory, String... classes)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-d", directory.toString(), "-cp", System.getProperty("java.class.path")));
        for (String name : classes) {
            String source = show(commit + ':' + DIRECTORY + name + ".java")
                    .replace("package io.pinfold.groups;", "package released; import io.pinfold.groups.*;");
            arguments.add(
                    Files.writeString(directory.resolve(name + ".java"), source).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(UTF_8));
        return new URLClassLoader(new URL[] {directory.toUri().toURL()}, ReleasedSources.class.getClassLoader());
    }

    private static String show(String object) throws IOException, InterruptedException {
        Process git = new ProcessBuilder("git", "show", object)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String source = new String(git.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, git.waitFor(), "The test needs the full Git history");
        return source;
    }
}
