package io.pinfold.shell;

import io.pinfold.PinfoldException;
import io.pinfold.client.PinfoldClient;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Somebody types commands, with an editor for the line, completion and a history. Confined to one thread. Needs JLine.
 */
final class TerminalSession {
    /** What was typed before, in a file that others cannot read, and never a password. */
    static final class History extends DefaultHistory {
        @Override
        public void add(Instant time, String line) {
            if (!isSecret(line)) {
                super.add(time, line);
            }
        }
    }

    private TerminalSession() {}

    /** {@return whether a line has a password} */
    static boolean isSecret(String line) {
        return ShellWords.split(line).contains("addauth");
    }

    static int run(ShellInterpreter interpreter, Workspace workspace) throws IOException {
        try (Terminal terminal = TerminalBuilder.builder()
                .system(true)
                .nativeSignals(true)
                .graphemeCluster(false) // JLine would query the terminal, and discard all input while it waits
                .dumb(true)
                .build()) {
            Thread typist = Thread.currentThread();
            terminal.handle(Terminal.Signal.INT, signal -> typist.interrupt()); // ends the command, not the shell
            DefaultParser parser = new DefaultParser();
            parser.setEscapeChars(null);
            LineReader reader = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .parser(parser)
                    .completer(new ShellCompleter(workspace))
                    .history(new History())
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                    .build();
            Path file = historyFile(System.getenv());
            if (file != null) {
                reader.setVariable(LineReader.HISTORY_FILE, file);
            }
            workspace.useEditor(reader::printAbove, question -> answer(reader, question));
            connect(workspace);
            while (!interpreter.isEnded()) {
                try {
                    Thread.interrupted(); // Ctrl-C came too late for the last command
                    String line = reader.readLine(prompt(interpreter, workspace));
                    interpreter.execute(line);
                } catch (UserInterruptException e) {
                    // Ctrl-C drops the line
                } catch (EndOfFileException e) {
                    return interpreter.exitCode();
                }
            }
            return interpreter.exitCode();
        }
    }

    /** {@return the answer, which is no part of the history; null for Ctrl-C and Ctrl-D} */
    private static @Nullable String answer(LineReader reader, String question) {
        reader.setVariable(LineReader.DISABLE_HISTORY, true);
        try {
            return reader.readLine(question);
        } catch (UserInterruptException | EndOfFileException e) {
            return null; // no answer, as Ctrl-C and Ctrl-D mean
        } finally {
            reader.setVariable(LineReader.DISABLE_HISTORY, false);
        }
    }

    private static void connect(Workspace workspace) {
        try {
            workspace.client();
        } catch (PinfoldException e) {
            workspace.err().println(e.getMessage() + "; the next command tries again");
        }
    }

    private static String prompt(ShellInterpreter interpreter, Workspace workspace) {
        PinfoldClient client = workspace.openClient();
        return "[zk: " + workspace.servers() + "(" + (client == null ? "CLOSED" : client.sessionState()) + ") "
                + interpreter.number() + "] ";
    }

    /** {@return the file for the history, which belongs to the user alone; null if there can be none} */
    static @Nullable Path historyFile(Map<String, String> environment) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        Path file = state.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".pinfold_history")
                : Path.of(state, "pinfold", "history");
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            if (Files.getFileStore(file.toAbsolutePath().getParent()).supportsFileAttributeView("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            }
            return file;
        } catch (FileAlreadyExistsException e) {
            return Files.isRegularFile(file) ? file : null;
        } catch (IOException e) {
            return null; // the shell works without it
        }
    }

    /** {@return whether lines can be edited: JLine may be left out of a distribution} */
    static boolean isAvailable() {
        List<String> needed = List.of("/org/jline/reader/LineReader.class", "/org/jline/terminal/Terminal.class");
        return needed.stream().allMatch(name -> ShellCommand.class.getResource(name) != null);
    }
}
