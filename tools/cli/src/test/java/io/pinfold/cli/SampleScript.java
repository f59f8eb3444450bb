package io.pinfold.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs a script from {@code samples} that needs a release of ZooKeeper, with the one from the class path. */
final class SampleScript {
    private static final Pattern ZOOKEEPER =
            Pattern.compile("(zookeeper|netty|slf4j|logback|metrics-core|snappy|commons-).*\\.jar");
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    private final Path dir;
    private final Path pinfold;

    /** @param dir for the release and for what the scripts print */
    SampleScript(Path dir) throws IOException {
        this.dir = dir;
        Path lib = Files.createDirectories(dir.resolve("zookeeper/lib"));
        for (String entry : CLASS_PATH.split(File.pathSeparator)) {
            Path jar = Path.of(entry);
            if (ZOOKEEPER.matcher(jar.getFileName().toString()).matches()) {
                Files.copy(jar, lib.resolve(jar.getFileName()));
            }
        }
        pinfold = Files.writeString(
                dir.resolve("pinfold"),
                "#!/bin/sh\nexec java $PINFOLD_JAVA_OPTS -XX:TieredStopAtLevel=1 -cp '" + CLASS_PATH + "' "
                        + Main.class.getName() + " \"$@\"\n");
        assertTrue(pinfold.toFile().setExecutable(true));
    }

    /** {@return what the script printed; it must succeed} */
    String run(String name, String... more) throws IOException, InterruptedException {
        Path out = Files.createTempFile(dir, name, ".txt");
        List<String> command = new ArrayList<>(
                List.of("sh", "../../samples/" + name, dir.resolve("zookeeper").toString()));
        command.addAll(List.of(more));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(out.toFile());
        builder.environment().put("PINFOLD", pinfold.toString());
        builder.environment().put("PORT", Integer.toString(ConsecutivePorts.pick(8)));
        Process script = builder.start();
        try {
            assertTrue(script.waitFor(8, TimeUnit.MINUTES), () -> read(out));
        } finally {
            script.destroy(); // it stops the servers
        }
        assertEquals(0, script.exitValue(), () -> read(out));
        return Files.readString(out);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
