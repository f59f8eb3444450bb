package io.pinfold.shell;

import io.pinfold.ClientClosedException;
import io.pinfold.SessionExpiredException;
import io.pinfold.client.PinfoldClient;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the commands of one process share: the connection, its watches and the output. Confined to the thread that runs the
 * commands; {@link #announce} is thread-safe.
 */
final class Workspace implements AutoCloseable {
    /** Answers questions. */
    interface Typist {
        @Nullable
        String answer(String question) throws IOException;
    }

    private final Connector connector;
    private final boolean isShell;
    private final PrintStream process = System.out;
    private final PrintStream out = new PrintStream(new BufferedOutputStream(process), false, StandardCharsets.UTF_8);
    private final PrintStream err = new PrintStream(System.err, true, StandardCharsets.UTF_8);
    private final ShellWatches watches = new ShellWatches(this);
    /** The connect string of the last {@link #connect}; null before the first. */
    private @Nullable String servers;

    private boolean isReadOnly;
    private boolean isScript;
    private boolean isClosed;
    private long owner;
    private volatile Consumer<String> announcer = text -> {
        out().print(text);
        out().flush();
    };

    private Typist typist = question -> {
        err().print(question);
        return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    };
    private @Nullable PinfoldClient client;

    /**
     * Connects when a command needs that.
     *
     * @param isShell whether commands print what ZooKeeper's shell prints, and share a session
     */
    Workspace(Connector connector, boolean isShell) {
        this.connector = connector;
        this.isShell = isShell;
    }

    boolean isShell() {
        return isShell;
    }

    /** Standard input has commands from now on, so that it cannot have data. */
    void readScript() {
        isScript = true;
    }

    boolean isScript() {
        return isScript;
    }

    /** {@return standard output, as UTF-8 and for bytes} */
    PrintStream out() {
        return out;
    }

    /** {@return standard error, as UTF-8} */
    PrintStream err() {
        return err;
    }

    /** {@return whether nobody reads the output any more, so that it is of no use to go on} */
    boolean isOutputClosed() {
        out.flush();
        return process.checkError();
    }

    /** Fails if the output is incomplete, unless its reader has closed the pipe. */
    void requireOutput() throws IOException {
        if (isOutputClosed() && !Screen.isPipe()) {
            throw new IOException("cannot write to standard output, so the output is incomplete; check the disk");
        }
    }

    ShellWatches watches() {
        return watches;
    }

    /** Prints a line that no command asked for, while the user may be typing. */
    void announce(String text) {
        announcer.accept(text);
    }

    /** {@return whether the user agrees; called only if somebody can answer} */
    boolean confirms(String question) throws IOException {
        String answer = typist.answer(question);
        return answer != null && answer.trim().toLowerCase(Locale.ROOT).startsWith("y");
    }

    /** Has an editor of lines print between them, and ask. */
    void useEditor(Consumer<String> printer, Typist editor) {
        announcer = printer;
        typist = editor;
    }

    PinfoldClient client() {
        PinfoldClient open = client;
        if (open == null) {
            if (isClosed) {
                throw new ClientClosedException(null, "Not connected");
            }
            open = connector.connect("shell", servers, isReadOnly);
            client = open;
        }
        if (owner != 0 && open.session().id() != owner) {
            throw new SessionExpiredException(
                    null, "The session has expired, and its ephemeral znodes are gone; connect opens a new one");
        }
        return open;
    }

    /** An ephemeral znode belongs to this session, so that the next commands may rely on it. */
    void relyOn(long session) {
        owner = session;
    }

    /** {@return the connection, if there is one} */
    @Nullable
    PinfoldClient openClient() {
        return client;
    }

    /** {@return the connect string in use} */
    String servers() {
        return servers == null ? connector.servers() : servers;
    }

    /** Uses other servers from now on, in a new session. */
    void connect(String connectString) {
        close();
        servers = connectString;
        isClosed = false;
        client();
    }

    void allowReadOnly() {
        isReadOnly = true;
    }

    /** Ends the session, if there is one; only {@link #connect} opens another. */
    @Override
    public void close() {
        PinfoldClient open = client;
        client = null;
        isClosed = true;
        owner = 0;
        watches.clear();
        if (open != null) {
            open.close();
        }
    }
}
