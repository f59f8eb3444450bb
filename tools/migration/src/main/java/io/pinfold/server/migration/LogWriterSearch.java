package io.pinfold.server.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;
import java.util.stream.Stream;

/** Finds a ZooKeeper server that still runs, by the log file that it has open: it has no lock. Stateless. */
final class LogWriterSearch {
    private static final Path PROCESSES = Path.of("/proc");
    private static final String SERVER = "org.apache.zookeeper.server.";

    private LogWriterSearch() {}

    /** {@return which process writes a log in a directory, or may do so, as a sentence; empty if Linux shows none} */
    static String in(Path logs) throws IOException {
        return Files.isDirectory(PROCESSES) ? in(logs, PROCESSES) : "";
    }

    /** As {@link #in(Path)}, with another place where Linux shows the processes. */
    static String in(Path logs, Path processes) throws IOException {
        Set<Object> files;
        try (Stream<Path> all = Files.list(logs)) {
            files = all.filter(LogWriterSearch::isLog).map(LogWriterSearch::key).collect(toSet());
        }
        String self = Long.toString(ProcessHandle.current().pid());
        try (Stream<Path> all = Files.list(processes)) {
            return all.filter(process -> process.getFileName().toString().matches("\\d+"))
                    .filter(process -> !process.endsWith(self))
                    .map(process -> examine(process, files, logs))
                    .filter(reason -> !reason.isEmpty())
                    .findAny()
                    .orElse("");
        }
    }

    private static String examine(Path process, Set<Object> logFiles, Path logs) {
        String name = "process " + process.getFileName();
        try (Stream<Path> open = Files.list(process.resolve("fd"))) {
            return open.anyMatch(link -> writes(link, logFiles))
                    ? name + " is writing the log in " + logs + "; stop this ZooKeeper server"
                    : "";
        } catch (IOException | UncheckedIOException e) { // it has ended, or belongs to another user
            return isServer(process)
                    ? name + " is a ZooKeeper server of another user, and may write the log in " + logs
                            + "; stop it, or run this command as root"
                    : "";
        }
    }

    private static boolean isServer(Path process) {
        try {
            return Files.readString(process.resolve("cmdline"), ISO_8859_1).contains(SERVER);
        } catch (IOException e) {
            return false; // it has ended
        }
    }

    private static boolean writes(Path link, Set<Object> logFiles) {
        try {
            return isLog(Files.readSymbolicLink(link))
                    && logFiles.contains(key(link)) // in a container, the file has another path
                    && Files.getPosixFilePermissions(link, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException e) {
            return false; // it was closed
        }
    }

    private static boolean isLog(Path file) {
        return file.getFileName() != null && file.getFileName().toString().startsWith("log.");
    }

    /** {@return what identifies a file, whatever its path is; the path if it was deleted meanwhile} */
    private static Object key(Path file) {
        try {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        } catch (IOException e) {
            return file;
        }
    }
}
