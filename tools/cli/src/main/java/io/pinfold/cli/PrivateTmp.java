package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Recognizes the temporary directories that systemd gives to a unit with {@code PrivateTmp=true}, and deletes at every stop. */
final class PrivateTmp {
    static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    private static final int ROOT_FIELD = 3;
    private static final int MOUNT_POINT_FIELD = 4;

    private PrivateTmp() {}

    /**
     * Refuses a directory that is in such a temporary directory, or would be created there.
     *
     * @param key the setting that names the directory
     * @param mounts the mounts of this process, in the format of Linux; other systems have no such file
     */
    static void refuse(String key, @Nullable Path directory, Path mounts) throws IOException {
        if (directory != null
                && Files.isReadable(mounts)
                && rootOfMount(directory, mounts).contains("systemd-private-")) {
            throw new ConfigException(
                    key + "=" + directory + " would be deleted at every stop, because the service has a"
                            + " private temporary directory (PrivateTmp=true); use a directory such as /var/lib/pinfold");
        }
    }

    /** {@return the directory of its file system that the innermost mount of a path shows} */
    private static String rootOfMount(Path path, Path mounts) throws IOException {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        String real = existing.toRealPath().toString().replace(" ", "\\040") + "/";
        String root = "";
        int longest = 0;
        for (String line : new String(Files.readAllBytes(mounts), UTF_8).lines().toList()) {
            String[] fields = line.split(" ", -1);
            String mountPoint = fields[MOUNT_POINT_FIELD].replaceFirst("/?$", "/");
            if (real.startsWith(mountPoint) && mountPoint.length() >= longest) { // A later mount hides an earlier one.
                longest = mountPoint.length();
                root = fields[ROOT_FIELD];
            }
        }
        return root;
    }
}
