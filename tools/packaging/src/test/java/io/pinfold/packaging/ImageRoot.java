package io.pinfold.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The image's scripts and directories below a temporary directory, for tests without a container engine. In place of
 * {@code pinfold}, a script records its arguments and JVM options.
 */
final class ImageRoot {
    private static final String SCRIPTS = "usr/share/pinfold/container/";

    private final Path root;
    private final Map<String, String> variables = new HashMap<>();

    record Result(int exitCode, String output) {}

    ImageRoot(Path dir) throws IOException {
        root = Files.createDirectories(dir).toRealPath();
        for (String script : List.of("entrypoint", "healthcheck", "zkServer.sh", "settings.sh")) {
            program(SCRIPTS + script, Files.readString(Path.of("src/container/scripts", script)));
        }
        for (String config : List.of("etc/pinfold/zoo.cfg", SCRIPTS + "default.cfg")) {
            write(config, Files.readString(Path.of("src/conf/zoo.cfg")));
        }
        for (String directory : List.of("dev/shm", "var/lib/pinfold", "data", "datalog")) {
            Files.createDirectories(path(directory));
        }
        program("bin/pinfold", "#!/bin/sh\nprintf '%s\\n' \"$PINFOLD_JAVA_OPTS\" \"$@\" >'" + path("started") + "'\n");
        program("bin/mountpoint", "#!/bin/sh\ntest -e \"$2.mounted\"\n");
    }

    Path path(String name) {
        return root.resolve(name);
    }

    ImageRoot set(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    ImageRoot mount(String directory) throws IOException {
        return write(directory + ".mounted", "");
    }

    ImageRoot write(String name, String text) throws IOException {
        Files.createDirectories(path(name).getParent());
        Files.writeString(path(name), text);
        return this;
    }

    /** Runs the image's default command. */
    Result start() throws IOException, InterruptedException {
        return run("entrypoint", "server", path("etc/pinfold/zoo.cfg").toString());
    }

    Result run(String script, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(path(SCRIPTS + script).toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", path("bin") + ":" + System.getenv("PATH"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }

    List<String> javaOptions() throws IOException {
        return List.of(Files.readAllLines(path("started")).get(0).strip().split(" +", -1));
    }

    List<String> arguments() throws IOException {
        return Files.readAllLines(path("started")).stream().skip(1).toList();
    }

    void program(String name, String text) throws IOException {
        write(name, text);
        Files.setPosixFilePermissions(path(name), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
