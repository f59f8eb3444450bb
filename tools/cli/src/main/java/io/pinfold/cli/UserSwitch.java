package io.pinfold.cli;

import io.pinfold.server.ConfigException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;

/**
 * Recognizes a command that would run as another user, whose processes this one may not signal. It looks only at the first word, and only
 * on Linux. A script that changes its user later is noticed when it survives a loss. Stateless.
 */
final class UserSwitch {
    /** The set-user-ID bit alone says nothing: programs such as {@code mount} keep the real user ID, and so can be signalled. */
    private static final Set<String> PROGRAMS =
            Set.of("sudo", "sudo-rs", "doas", "su", "pkexec", "runuser", "gosu", "su-exec", "setuidgid");

    private static final long CAP_KILL = 1L << 5;
    private static final long CAP_SETUID = 1L << 7;
    private static final int SET_USER_ID = 0x800;

    private UserSwitch() {}

    /** Throws a {@link ConfigException} if this process could not end the command. */
    static void refuse(List<String> command) {
        if (asksForAnotherUser(command)) {
            ProcFs.ownCapabilities().ifPresent(capabilities -> refuse(command.getFirst(), capabilities));
        }
    }

    static boolean asksForAnotherUser(List<String> command) {
        String name = new File(command.getFirst()).getName();
        return PROGRAMS.contains(name)
                || (name.equals("setpriv") && command.stream().anyMatch(word -> word.startsWith("--reuid")));
    }

    /** A program without the privilege to change the user fails by itself, or keeps the user. */
    static void refuse(String program, long capabilities) {
        if ((capabilities & CAP_KILL) == 0 && ((capabilities & CAP_SETUID) != 0 || isSetUserId(program))) {
            throw new ConfigException(
                    "nothing was run, because " + program
                            + " would run the command as another user, and pinfold may not signal that user's processes when the"
                            + " lease is lost. Run pinfold itself as that user, with --connect, or give it the capability CAP_KILL");
        }
    }

    private static boolean isSetUserId(String program) {
        return Child.candidates(program).stream()
                .filter(File::canExecute)
                .limit(1)
                .anyMatch(file -> (mode(file) & SET_USER_ID) != 0);
    }

    private static int mode(File file) {
        try {
            return (Integer) Files.getAttribute(file.toPath(), "unix:mode");
        } catch (IOException _) {
            return 0; // The file has just disappeared, which the start of the command reports.
        }
    }
}
