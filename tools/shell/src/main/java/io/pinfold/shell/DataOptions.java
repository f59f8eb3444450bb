package io.pinfold.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.BadArgumentsException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;

/** Where the data of a znode comes from, if not from the command line. Confined to the thread that runs the command. */
final class DataOptions {
    /** The client knows the exact limit, which depends on the path and the ACL. */
    private static final int MAX_BYTES = 1 << 20;

    private final Arguments arguments;
    private final Supplier<@Nullable String> source;
    private final Supplier<Boolean> base64;

    DataOptions(Arguments arguments) {
        this.arguments = arguments;
        source = arguments.add(
                Arguments.option("FILE", "Store the content of this file, or standard input for -.", "-f", "--file"));

        base64 = arguments.flag("DATA is Base64.", "-b", "--base64");
    }

    boolean isFile() {
        return source.get() != null;
    }

    /** {@return the data, or null if nothing says what it is} */
    byte @Nullable [] read(Workspace workspace, String path, @Nullable String argument) throws IOException {
        String file = source.get();
        if (file != null) {
            if (argument != null || base64.get()) {
                throw new ParameterException(
                        arguments.spec().commandLine(),
                        "--file stores a file as it is, and cannot be combined with DATA or --base64");
            }
            if (file.equals("-") && workspace.isScript()) {
                throw new BadArgumentsException(path, "--file -: standard input is used for commands; specify a file");
            }
            if (file.equals("-")) {
                return readValue(System.in, path, file);
            }
            try (InputStream contents = Files.newInputStream(Path.of(file))) {
                return readValue(contents, path, file);
            } catch (NoSuchFileException e) {
                throw new BadArgumentsException(path, "--file " + file + ": there is no such file");
            }
        }
        if (argument == null) {
            return null;
        }
        if (!base64.get()) {
            return argument.getBytes(UTF_8);
        }
        try {
            return Base64.getDecoder().decode(argument);
        } catch (IllegalArgumentException e) {
            throw new BadArgumentsException(path, "DATA is not Base64: " + e.getMessage());
        }
    }

    private static byte[] readValue(InputStream contents, String path, String file) throws IOException {
        byte[] value = contents.readNBytes(MAX_BYTES + 1);
        if (value.length > MAX_BYTES) {
            throw new BadArgumentsException(
                    path,
                    "--file " + file + ": the data exceeds the limit of 1 MB for a request. Compress or split it, or"
                            + " store it elsewhere");
        }
        return value;
    }
}
