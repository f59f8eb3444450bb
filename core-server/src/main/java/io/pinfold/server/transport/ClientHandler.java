package io.pinfold.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.timeout.WriteTimeoutException;
import io.netty.util.concurrent.ScheduledFuture;
import io.pinfold.AuthId;
import io.pinfold.server.engine.ClientLink;
import io.pinfold.server.engine.Connection;
import io.pinfold.server.engine.SaslStep;
import io.pinfold.server.threads.ThreadShortageException;
import io.pinfold.server.tree.Limit;
import io.pinfold.wire.FrameDecoder;
import io.pinfold.wire.FrameLimits;
import io.pinfold.wire.MalformedFrameException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection. Confined to the node loop: if the socket has another loop, a {@link ClientEventForwarder} is in its pipeline and
 * calls this one.
 */
final class ClientHandler extends ChannelInboundHandlerAdapter
        implements ClientLink, MemoryBudget.Holder, FrameDecoder.FrameConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(ClientHandler.class);

    /** Unfinished requests and unread replies below this are not counted. */
    private static final int SMALL_BYTES = 4096;
    /** How often it is looked whether a client reads, while there is something to read. */
    private static final int PROGRESS_MILLIS = 100;

    /** About what the answer to an operator holds while it is sent, however long it is. */
    private static final int ANSWER_BYTES = 128 * 1024;

    private final NodeLoop node;
    private final ClientAcceptor acceptor;
    /** No client sends more than a short handshake before its session is known. */
    private final FrameDecoder frames = new FrameDecoder(FrameLimits.MAX_HANDSHAKE);

    private @Nullable ClientSocket socket;
    private @Nullable Connection connection;
    private final SaslLogin login;
    /** Whether the client's first frame was received, which is its handshake. */
    private boolean greeted;

    private int remotePort;
    private boolean readWanted = true;
    /** What unread replies and an unfinished request take, as far as it is worth counting. */
    private long heldBytes;

    /** What the engine keeps for the client. */
    private long keptBytes;

    /** What had not left when {@link #watchProgress} looked last. */
    private long unsentBytes;

    private boolean aborted;
    /** Whether an operator waits for an answer; nothing that follows counts. */
    private boolean asked;

    private @Nullable ScheduledFuture<?> watching;

    ClientHandler(NodeLoop node, ClientAcceptor acceptor) {
        this.node = node;
        this.acceptor = acceptor;
        this.login = new SaslLogin(node, acceptor.logins(), this::loggedIn);
    }

    private ClientSocket socket() {
        if (socket == null) {
            throw new IllegalStateException("The socket is not open yet");
        }
        return socket;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        socket = new ClientSocket(ctx, node.loop());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        InetSocketAddress remote = socket().remote();
        remotePort = remote.getPort();
        node.input(engine ->
                connection = engine.onConnected(this, remote.getAddress().getHostAddress()));
    }

    @Override
    public int remotePort() {
        return remotePort;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        disconnected();
    }

    private void disconnected() {
        release();
        Connection gone = connection;
        connection = null;
        if (gone != null) {
            node.input(engine -> engine.onDisconnected(gone));
        }
    }

    @Override
    public long heldBytes() {
        return heldBytes;
    }

    @Override
    public void giveUp(String reason) {
        reject(Limit.CONNECTION_MEMORY, reason);
    }

    private void hold(long bytes) {
        long before = heldBytes;
        heldBytes = bytes;
        if (before != bytes) {
            acceptor.memory().changed(this, before, bytes);
        }
    }

    /** What is small is left out: there are limits of connections, too. */
    private void countHeld() {
        if (!aborted) {
            long kept = frames.keptBytes() + keptBytes + login.heldBytes();
            long unread = watching == null ? 0 : socket().pendingBytes();
            hold((unread < SMALL_BYTES ? 0 : unread) + (kept < SMALL_BYTES ? 0 : kept));
        }
    }

    private void release() {
        aborted = true;
        frames.clear();
        hold(0);
        if (watching != null) {
            watching.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (connection != null && !asked && !aborted && !node.hasFailed()) {
                node.turn();
                int received = in.readableBytes();
                byte[] bytes = node.scratch(received);
                in.readBytes(bytes, 0, received);
                frames.accept(bytes, 0, received, this);
            }
        } catch (MalformedFrameException e) {
            if (!answeredWord(frames.excessiveLength())) {
                malformed(e);
            }
        } finally {
            in.release();
            if (aborted) {
                frames.clear(); // the socket may close only after many others were read
            } else {
                countHeld();
            }
        }
    }

    /** Before the handshake, a wrong length is more likely a port scan or another protocol than a large request. */
    private void malformed(MalformedFrameException e) {
        if (greeted && frames.excessiveLength() > 0) {
            reject(Limit.REQUEST_SIZE, String.valueOf(e.getMessage()));
        } else {
            abort(String.valueOf(e.getMessage()), false);
        }
    }

    private void reject(Limit limit, String reason) {
        if (!aborted) {
            node.inputLater(engine -> engine.limits().reject(limit));
        }
        abort(reason, false);
    }

    /** What would be a length may be the question of an operator. {@return whether it was} */
    private boolean answeredWord(int word) {
        Connection current = connection;
        Consumer<Channel> answer = current == null || current.sessionId() != 0
                ? null
                : acceptor.answer(word, node.turn().inspect());
        if (answer == null) {
            return false;
        }
        asked = true;
        node.loop()
                .schedule(() -> keeps(ANSWER_BYTES), PROGRESS_MILLIS, TimeUnit.MILLISECONDS); // most are sent by then
        socket().answer(answer, () -> guard(this::disconnected));
        return true;
    }

    /** Takes no request that the engine has no capacity for, nor one whose reply the client is not ready to read. */
    @Override
    public boolean isReady() {
        Connection current = connection;
        return current != null
                && !aborted
                && !node.hasFailed()
                && !login.isPreparing()
                && socket().isWritable()
                && node.turn().takes(current);
    }

    @Override
    public boolean onFrame(byte[] bytes, int offset, int length) throws MalformedFrameException {
        Connection current = connection;
        if (current != null && greeted && login.prepares(current, bytes, offset, length)) {
            readOn();
            return false;
        }
        if (current != null) {
            node.input(engine -> engine.onFrame(current, bytes, offset, length));
            greeted = true;
            frames.limit(acceptor.maxFrameBytes());
        }
        return connection != null && !node.hasFailed();
    }

    /** The answer to a step of the login is there, so the engine gets the request, and then the later ones. */
    private void loggedIn(byte @Nullable [] frame) {
        guard(() -> {
            Connection current = connection;
            if (frame == null) {
                abort("its login took too long", false);
            } else if (current != null && !aborted) {
                node.input(engine -> engine.onFrame(current, frame, 0, frame.length));
                goOn();
            }
        });
    }

    /** Comes in the middle of a write as well, so what follows from it waits for its turn. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (socket().isWritable()) {
            node.loop().execute(this::goOn);
        } else {
            socket().read(false);
            watchProgress();
        }
    }

    @Override
    public boolean isWritable() {
        return socket().isWritable();
    }

    /** A client that reads a long reply lives, though its pings are not read meanwhile. */
    private void watchProgress() {
        if (watching == null && !aborted) {
            unsentBytes = socket().unsentBytes();
            watching = node.loop().schedule(this::checkProgress, PROGRESS_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void checkProgress() {
        watching = null;
        Connection current = connection;
        if (current == null || node.hasFailed()) {
            return;
        }
        if (!socket().isWritable() && socket().unsentBytes() < unsentBytes) {
            node.input(engine -> engine.onProgress(current));
        }
        if (socket().pendingBytes() >= SMALL_BYTES) {
            watchProgress();
        }
        countHeld();
    }

    /** The client has read, or the engine has capacity: takes the requests that are here already, then reads on. */
    private void goOn() {
        guard(() -> {
            countHeld();
            Connection current = connection;
            if (current != null && socket().isWritable()) {
                node.input(engine -> engine.onWritable(current));
            }
            if (connection != null && frames.hasRest() && !node.hasFailed()) {
                node.turn();
                try {
                    frames.resume(this);
                } catch (MalformedFrameException e) {
                    malformed(e);
                }
            }
            readOn();
        });
    }

    /** Reads on, unless the engine has no capacity or the client does not read. */
    void readOn() {
        if (connection != null) {
            socket().read(readWanted && !login.isPreparing() && socket().isWritable());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE && !asked) {
            socket().close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        failed(cause);
    }

    /** Runs something whose failure concerns nobody but the client: those of the engine do not come here. */
    void guard(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException | Error e) {
            failed(e);
        }
    }

    private void failed(Throwable cause) {
        boolean orderly = cause instanceof IOException
                || cause instanceof WriteTimeoutException
                || cause instanceof ThreadShortageException
                || cause.getCause() instanceof ThreadShortageException;
        if (!orderly) {
            node.requestFailed(String.valueOf(connection), cause);
        }
        abort(orderly ? String.valueOf(cause.getMessage()) : cause.toString(), orderly);
    }

    // ---- what the engine asks for ----

    @Override
    public void send(byte[] bytes, int length) {
        try {
            socket().send(bytes, length);
        } catch (OutOfMemoryError e) {
            reject(Limit.CONNECTION_MEMORY, "there is no memory for a reply of " + length + " bytes");
            return;
        }
        socket().ifPending(SMALL_BYTES, this::countUnread);
    }

    private void countUnread() {
        if (socket().pendingBytes() > acceptor.maxQueuedBytes()) {
            reject(Limit.UNREAD_REPLIES, "the client does not read what it asked for");
        } else {
            watchProgress();
            countHeld();
        }
    }

    @Override
    public void close(String reason, boolean orderly) {
        if (!asked) { // otherwise it closes behind the answer
            tell(reason, orderly);
            socket().closeBehindReplies();
        }
    }

    /** Closes without waiting until the client has read what was sent. */
    private void abort(String reason, boolean orderly) {
        if (!aborted) {
            tell(reason, orderly);
        }
        release();
        socket().close();
    }

    private void tell(String reason, boolean orderly) {
        if (connection != null && orderly) {
            LOG.debug("connection-closed client={} reason={}", connection, reason);
        } else if (connection != null) {
            LOG.info("connection-closed client={} reason={}", connection, reason);
        }
    }

    @Override
    public List<AuthId> proven() {
        return acceptor.logins().ownerOf(socket().certificate());
    }

    @Override
    public boolean isSecure() {
        return socket().isSecure();
    }

    @Override
    public SaslStep sasl(byte[] token) {
        return login.step(token);
    }

    @Override
    public void keeps(long bytes) {
        keptBytes = bytes;
        countHeld();
    }

    @Override
    public void read(boolean wanted) {
        readWanted = wanted;
        if (wanted) {
            // A task that is due later, if only by nothing, lets the sockets of others be read first.
            node.loop().schedule(this::goOn, 0, TimeUnit.NANOSECONDS);
        } else {
            socket().read(false);
        }
    }
}
