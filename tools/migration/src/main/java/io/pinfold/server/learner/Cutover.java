package io.pinfold.server.learner;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pinfold.server.consensus.ClusterMember;
import io.pinfold.server.migration.TakeoverFile;
import io.pinfold.server.move.TakeoverCaller;
import io.pinfold.server.move.TakeoverNetwork;
import io.pinfold.server.threads.ThreadShortage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has this member take over the clients and the data of the ensemble that it follows, alone or with others, when the operator wants
 * that. The command comes through a socket in the data directory, so only those can give it who could change the data anyway. Has a
 * thread of its own; {@link TakeoverCoordinator} does the work.
 */
public final class Cutover implements AutoCloseable {
    /** The addresses for clients of the old servers follow, and the numbers of those that vote. The operator says {@link #GO}. */
    public static final String OLD = "old ";
    /** The servers that follow are right. */
    public static final String GO = "go";
    /** The operator has to stop the servers of the ensemble now. */
    public static final String HELD = "held";
    /** The old ensemble does not decide any more; who does follows. */
    public static final String DONE = "done ";
    /** Everything goes on as before; the reason follows. */
    public static final String FAILED = "failed ";
    /** Nothing was done, because another server may know that it took over; the reason follows. */
    public static final String UNKNOWN = "unknown ";

    private static final Logger LOG = LoggerFactory.getLogger(Cutover.class);
    /** The operator's command answers at once, or after it has asked an old server, unless it is suspended. */
    private static final int ANSWER_MILLIS = 60_000;

    private final LocalParticipant self;
    private final Path dataDir;
    private final @Nullable TakeoverNetwork channel;
    private final Consumer<Runnable> join;
    private final AtomicBoolean hasJoined = new AtomicBoolean();
    private final ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final Thread thread;

    /**
     * Listens to the operator, and to the other future members.
     *
     * @param channel connects them; null if there are none
     * @param join makes this server a member of the new ensemble; what it is given has the engine do its part
     */
    Cutover(LocalParticipant self, @Nullable TakeoverNetwork channel, Consumer<Runnable> join) throws IOException {
        this.self = self;
        this.dataDir = self.dataDir();
        this.channel = channel;
        this.join = join;
        Path file = DirectorySocket.file(dataDir);
        boolean isOpen = false;
        try {
            Files.deleteIfExists(file); // of a process that was killed
            DirectorySocket.use(dataDir, socket::bind);
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
            isOpen = true;
        } finally {
            if (!isOpen) {
                socket.close();
            }
        }
        this.thread = self.node().start("pinfold-cutover", this::run);
    }

    /**
     * Asks the server of a data directory to take over.
     *
     * @param patienceMillis how long requests of clients may wait until the servers of the ensemble have stopped
     * @return says {@link #OLD}, {@link #HELD} and then {@link #DONE}, or {@link #FAILED}, or {@link #UNKNOWN}, each in a line; closing it
     *     earlier ends the attempt
     */
    public static SocketChannel begin(Path dataDir, long patienceMillis) throws IOException {
        SocketChannel server = SocketChannel.open(StandardProtocolFamily.UNIX);
        boolean isSent = false;
        try {
            DirectorySocket.use(dataDir, server::connect);
            say(Long.toString(patienceMillis), server);
            isSent = true;
            return server;
        } finally {
            if (!isSent) {
                server.close();
            }
        }
    }

    /** Says a line to the other end. */
    public static void say(String line, SocketChannel to) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(UTF_8));
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
    }

    private void run() {
        while (socket.isOpen()) {
            try (SocketChannel operator = socket.accept()) {
                BufferedReader lines = new BufferedReader(Channels.newReader(operator, UTF_8));
                String line = readLine(lines, operator, ANSWER_MILLIS);
                if (line != null) {
                    serve(operator, lines, Long.parseLong(line));
                }
            } catch (IOException | RuntimeException e) {
                if (socket.isOpen()) {
                    LOG.warn("cutover-interrupted reason={}", e.toString());
                }
            }
        }
    }

    /** Closes a connection whose other end says nothing in time: other commands wait behind it. */
    static @Nullable String readLine(BufferedReader lines, SocketChannel from, long timeoutMillis) throws IOException {
        CountDownLatch answered = new CountDownLatch(1);
        AtomicBoolean isSilent = new AtomicBoolean();
        Thread timer = new Thread(
                () -> {
                    try {
                        if (!answered.await(timeoutMillis, TimeUnit.MILLISECONDS)) {
                            isSilent.set(true);
                            from.close();
                        }
                    } catch (InterruptedException | IOException e) {
                        LOG.debug("cutover-interrupted reason={}", e.getMessage());
                    }
                },
                "pinfold-cutover-timer");
        timer.setDaemon(true);
        ThreadShortage.startOrThrow(timer::start);
        try {
            return lines.readLine();
        } catch (ClosedChannelException e) {
            throw isSilent.get() ? new IOException("the command is not responding, and may be suspended", e) : e;
        } finally {
            answered.countDown();
        }
    }

    private void serve(SocketChannel operator, BufferedReader lines, long patienceMillis) throws IOException {
        TakeoverFile done = TakeoverFile.read(dataDir); // whoever gave the command may not have got the answer
        if (done == null) {
            TakeoverCaller caller = channel;
            TakeoverCoordinator.Outcome outcome;
            try (ConnectedOperator waiting = new ConnectedOperator(operator, lines)) {
                outcome = TakeoverCoordinator.attempt(self, caller, patienceMillis, waiting);
            }
            done = outcome.file();
            if (done == null && outcome.reason().isEmpty()) {
                return;
            } else if (done == null) {
                say((outcome.isUnknown() ? UNKNOWN : FAILED) + outcome.reason(), operator);
                return;
            }
            if (done.founding() == null) {
                self.lead(done);
            } else {
                join();
            }
        }
        String what = (done.founding() == null ? "this server decides" : "servers " + numbers() + " decide")
                + " since zxid 0x" + Long.toHexString(done.zxid()) + ", with "
                + done.sessions().size() + " sessions";
        LOG.info("cutover-done result={}", what);
        say(DONE + what, operator);
    }

    /** The other members link to the address at which they called before. */
    private void join() {
        if (channel != null && hasJoined.compareAndSet(false, true)) {
            channel.close();
            join.accept(this::lead);
        }
    }

    private void lead() {
        try {
            self.lead(Objects.requireNonNull(TakeoverFile.read(dataDir)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String numbers() {
        return self.future().members().stream()
                .map(ClusterMember::id)
                .map(String::valueOf)
                .collect(Collectors.joining(", "));
    }

    private static String text(OldEnsemble ensemble) {
        return ensemble.servers().stream()
                        .map(OldEnsemble.Server::clientAddress)
                        .collect(Collectors.joining(","))
                + " " + ensemble.voters();
    }

    /** Lets other future members coordinate a takeover, too. */
    void listen(InetSocketAddress address) throws IOException {
        if (channel != null) {
            channel.listen(address, () -> new TakeoverCallee(self, this::join));
        }
    }

    @Override
    public void close() {
        try {
            socket.close(); // first, so that the thread ends after what it does now
            thread.interrupt();
            self.node().join(thread);
            if (channel != null) {
                channel.close();
            }
            Files.deleteIfExists(DirectorySocket.file(dataDir));
        } catch (IOException e) {
            LOG.debug("cutover-socket-left reason={}", e.getMessage());
        }
    }

    /** The operator at the other end of a connection, who closes it, or says something, to end the attempt. */
    private static final class ConnectedOperator implements TakeoverCoordinator.Operator, AutoCloseable {
        private static final int PAUSE_MILLIS = 5;

        private final SocketChannel connection;
        private final BufferedReader lines;
        private final Selector pause = Selector.open();

        ConnectedOperator(SocketChannel connection, BufferedReader lines) throws IOException {
            this.connection = connection;
            this.lines = lines;
        }

        @Override
        public boolean knows(OldEnsemble ensemble) throws IOException {
            say(OLD + text(ensemble), connection);
            boolean isKnown = GO.equals(readLine(lines, connection, ANSWER_MILLIS));
            if (isKnown) { // from now on, whatever it says ends the attempt
                connection.configureBlocking(false);
                connection.register(pause, SelectionKey.OP_READ);
            }
            return isKnown;
        }

        @Override
        public void stopOldServers() throws IOException {
            say(HELD, connection);
        }

        @Override
        public boolean isGone() throws IOException {
            return pause.select(PAUSE_MILLIS) > 0;
        }

        @Override
        public void close() throws IOException {
            pause.close();
        }
    }
}
