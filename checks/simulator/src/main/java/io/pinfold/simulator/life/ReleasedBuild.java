package io.pinfold.simulator.life;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/**
 * Builds the client and the recipes of an earlier commit.
 *
 * @param project a clone with its history
 * @param commit the commit
 */
record ReleasedBuild(Path project, String commit) {
    private static final List<String> MODULES = List.of(
            "core-client", "recipes-locks", "recipes-election", "recipes-queue", "recipes-config", "recipes-groups");

    /**
     * Writes the jar. Blocks.
     *
     * @throws IOException if there is no such commit or no compiler
     */
    void write(Path jar) throws IOException {
        Path sources = Files.createTempFile(jar.resolveSibling(""), "sources", ".zip");
        Path unfinished = Path.of(sources + ".jar"); // another process may build the same
        try {
            extract(sources);
            compile(sources, unfinished);
            Files.move(unfinished, jar, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(sources);
            Files.deleteIfExists(unfinished);
        }
    }

    private void extract(Path sources) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("git", "archive", "--format=zip", "--output=" + sources, commit, "--"));
        MODULES.forEach(module -> command.add(module + "/src/main/java"));
        Process git = new ProcessBuilder(command)
                .directory(project.toFile())
                .redirectErrorStream(true)
                .start();
        String answer = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (git.waitFor() != 0) {
                throw new IOException("There is no commit " + commit + " in " + project + ": " + answer);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while git read " + commit, e);
        }
    }

    private void compile(Path archive, Path jar) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IOException("There is no Java compiler here to build " + commit);
        }
        try (FileSystem sources = FileSystems.newFileSystem(archive);
                FileSystem classes = FileSystems.newFileSystem(jar, Map.of("create", "true"));
                StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes.getPath("/")));
            StringWriter problems = new StringWriter();
            var needed = files.getJavaFileObjectsFromPaths(needed(sources));
            List<String> options = List.of("-nowarn", "-proc:none", "-g");
            if (!compiler.getTask(problems, files, null, options, null, needed).call()) {
                throw new IOException("The compiler refuses " + commit + ": " + problems);
            }
        }
    }

    /** {@return the sources without those for libraries that the simulator does not have} */
    private static List<Path> needed(FileSystem sources) throws IOException {
        try (Stream<Path> all = Files.walk(sources.getPath("/"))) {
            return all.filter(file -> file.toString().endsWith(".java")
                            && !file.endsWith("module-info.java")
                            && !file.toString().contains("/micrometer/"))
                    .toList();
        }
    }
}
