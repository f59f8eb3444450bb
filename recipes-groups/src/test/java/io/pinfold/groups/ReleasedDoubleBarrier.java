package io.pinfold.groups;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pinfold.client.RecipeClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.tools.ToolProvider;

/**
 * The double barrier of release 0.5.0, compiled from the Git history into a package of its own. It runs on the current
 * client, so that tests can simulate it and disturb its requests. Thread-safe.
 */
final class ReleasedDoubleBarrier implements AutoCloseable {
    private static final String SOURCES = "c1de3bed:recipes-groups/src/main/java/io/pinfold/groups/";
    private static final String PACKAGE = "package released; import " + DoubleBarrierEntry.class.getName() + ';';

    private final URLClassLoader loader;

    private ReleasedDoubleBarrier(URLClassLoader loader) {
        this.loader = loader;
    }

    static ReleasedDoubleBarrier compile(Path directory) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-d", directory.toString(), "-cp", System.getProperty("java.class.path")));
        for (String file : List.of("DistributedDoubleBarrier.java", "BarrierSign.java", "RetryingCalls.java")) {
            String source = source(file).replace("package io.pinfold.groups;", PACKAGE);
            arguments.add(Files.writeString(directory.resolve(file), source).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertEquals(0, status, () -> errors.toString(StandardCharsets.UTF_8));
        URL[] classes = {directory.toUri().toURL()};
        return new ReleasedDoubleBarrier(new URLClassLoader(classes, ReleasedDoubleBarrier.class.getClassLoader()));
    }

    private static String source(String file) throws IOException, InterruptedException {
        Process git = new ProcessBuilder("git", "show", SOURCES + file)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String source = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, git.waitFor(), "The test needs the full Git history");
        return source;
    }

    CompletableFuture<DoubleBarrierEntry> enterAsync(RecipeClient client, String path, int parties)
            throws ReflectiveOperationException {
        Class<?> type = loader.loadClass("released.DistributedDoubleBarrier");
        Object barrier = type.getMethod("at", RecipeClient.class, String.class, int.class)
                .invoke(null, client, path, parties);
        return ((CompletableFuture<?>) type.getMethod("enterAsync").invoke(barrier))
                .thenApply(DoubleBarrierEntry.class::cast);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
