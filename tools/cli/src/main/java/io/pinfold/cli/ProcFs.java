package io.pinfold.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** Reads what Linux shows of a process in {@code /proc}. Other systems show nothing. Stateless. */
final class ProcFs {
    // These are positions among the fields of the file "stat" that follow the name of the process.
    private static final int STATE = 0;
    private static final int SESSION = 3;
    private static final int THREADS = 17;

    private static final String CAPABILITIES = "CapEff:";

    private ProcFs() {}

    /**
     * {@return whether a process can still work} A zombie exists until its parent asks for its exit code, which the first process of a
     * container often never does. Linux also shows a process as a zombie if only its first thread has ended.
     */
    static boolean runs(ProcessHandle process) {
        List<String> stat = stat(process);
        boolean isZombie = !stat.isEmpty()
                && stat.get(STATE).equals("Z")
                && stat.get(THREADS).equals("1");
        return !isZombie && process.isAlive();
    }

    /** {@return the ID of a process's session; empty if it is unknown} */
    static String session(ProcessHandle process) {
        List<String> stat = stat(process);
        return stat.isEmpty() ? "" : stat.get(SESSION);
    }

    /** {@return the environment with which a process started, unless it has overwritten that; empty if it is unknown} */
    static String environment(ProcessHandle process) {
        return read(process, "environ");
    }

    /** {@return the effective capabilities of this process as a bit mask; empty if they are unknown} */
    static OptionalLong ownCapabilities() {
        return read(ProcessHandle.current(), "status")
                .lines()
                .filter(line -> line.startsWith(CAPABILITIES))
                .mapToLong(line -> Long.parseUnsignedLong(
                        line.substring(CAPABILITIES.length()).strip(), 16))
                .findFirst();
    }

    private static List<String> stat(ProcessHandle process) {
        String line = read(process, "stat");
        return line.isEmpty()
                ? List.of()
                : List.of(line.substring(line.lastIndexOf(") ") + 2).split(" ", -1));
    }

    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), file), ISO_8859_1);
        } catch (IOException _) {
            return ""; // This is another system, or the process belongs to another user or has just ended.
        }
    }
}
